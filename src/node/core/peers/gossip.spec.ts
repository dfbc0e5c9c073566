import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import {
  accept,
  acceptBatch,
  chainData,
  entry,
  mineChain,
  mineOn,
  nodeOf,
} from '../../../../test/support/chain-builders.js';
import { watchSyncs } from '../../../../test/support/commit-syncs.js';
import { FakeChannel } from '../../../../test/support/fake-channel.js';
import { onHostNetwork, type HostNetwork } from '../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../test/support/peers-host.js';
import { serving, type ScriptedPeer } from '../../../../test/support/scripted-peer.js';
import { identityOf } from '../../../../test/support/test-identity.js';
import type { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { nowSeconds } from '../../base/common/time/clock.js';
import { decodeBlock, type Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { hashFromBytes } from '../../../consensus/codec.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { Verdict_Result } from './generated/minichain/v1/peer.js';
import type { Body, BodyOf } from './protocol/messages.js';
import type { HandlerTable } from './sessions/session.js';
import { decodeTransactions, encodeHashes, encodeTip } from './protocol/wire.js';

describe('Gossip', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let hosts: PeersHost[];
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, hosts, open } = network));

  /** Opens hosts and waits until they are all connected to each other. */
  const mesh = async (...names: string[]): Promise<PeersHost[]> => {
    const members = names.map((name, index) =>
      open(name, { bootstrap: names.slice(0, index).map((other) => `${other}:9000`) }),
    );
    await clock.until('a mesh', () => members.every((host) => host.connected().length === names.length - 1));
    await clock.advance(1_000);
    return members;
  };
  const submit = async (host: PeersHost, data: string): Promise<string> => {
    return (await clock.during('the entry is stored', host.mempool.submit(data))).id;
  };
  const announce = async (peer: ScriptedPeer, block: Block, tip?: BlockNode): Promise<BodyOf<'verdict'>> => {
    const value = { block: { raw: block.bytes }, tip: encodeTip(tip ?? hosts[0]!.chain.genesis) };
    const verdict = await clock.during(
      'a verdict',
      peer.session.request({ $case: 'newBlock', value }, 'verdict', 5_000),
    );
    await clock.advance(20);
    return verdict;
  };
  const blocksReceived = (peer: ScriptedPeer): string[] =>
    peer.received.flatMap(({ $case, value }) => ($case === 'newBlock' ? [decodeBlock(value.block!.raw).hash] : []));
  const transactionsReceived = (peer: ScriptedPeer): string[] =>
    peer.received.flatMap(({ $case, value }) =>
      $case === 'newTransactions' ? [...decodeTransactions(value)].map(({ id }) => id) : [],
    );
  const transactionsMessage = (...list: Transaction[]): BodyOf<'transactions'> => ({
    transactions: list.map(({ bytes }) => ({ raw: bytes })),
  });

  describe('blocks', () => {
    it('delivers each block to every node once', async () => {
      const members = await mesh('a', 'b', 'c', 'd');
      const watcher = await greet(net, members[3]!, 'watcher');
      const { blocks } = mineChain(members[0]!.chain.genesis, 5);
      for (const block of blocks) {
        accept(members[0]!.chain, block);
        await clock.advance(20);
      }
      await clock.until(
        'all nodes have the blocks',
        () => members.every(({ chain }) => chain.tip.hash === blocks[4]!.hash),
        1_000,
      );
      expect(blocksReceived(watcher)).toEqual(blocks.map(({ hash }) => hash));
    });

    it('defers entries for a congested peer, and sends it the tip instead of the block', async () => {
      const host = open('a');
      const channel = new FakeChannel('thin');
      host.peers.acceptInbound(channel);
      channel.greet(identityOf('thin'), host.chain.genesis);
      await clock.until('the session is open', () => host.connected().length === 1);
      channel.takesMore = false;
      const data = Array.from({ length: 50 }, (_, n) => `${n} `.padEnd(16_000, 'x'));
      for (const text of data) await submit(host, text);
      await clock.advance(1_000);
      accept(host.chain, mineOn(host.chain.genesis));
      await clock.advance(300);
      channel.takesMore = true;
      channel.drain();
      await clock.advance(1_000);
      const counts = channel.sent.flatMap(({ body }) =>
        body.$case === 'newTransactions' ? body.value.transactions.length : [],
      );
      expect(counts.reduce((sum, count) => sum + count, 0)).toBe(50);
      expect(channel.sentKinds).not.toContain('newBlock');
      const tips = channel.sent.flatMap(({ body }) => (body.$case === 'ping' ? body.value.tip!.length : []));
      expect(tips).toContain(2);
    });

    it('does not fsync a received block, because it could be fetched again', async () => {
      const host = open('a');
      const sender = await greet(net, host, 'x');
      const syncs = watchSyncs(host.database, 'blocks');
      await announce(sender, mineOn(host.chain.genesis));
      expect(syncs()).toEqual([false]);
    });

    it('does not send a block back to its sender, or to a peer that has it', async () => {
      const host = open('a');
      const [sender, other] = [await greet(net, host, 'x'), await greet(net, host, 'y')];
      const block = mineOn(host.chain.genesis);
      expect((await announce(sender, block)).result).toBe(Verdict_Result.RESULT_ACCEPTED);
      expect(blocksReceived(sender)).toEqual([]);
      expect(blocksReceived(other)).toEqual([block.hash]);
      expect((await announce(other, block)).result).toBe(Verdict_Result.RESULT_DUPLICATE);
    });

    it('does not send blocks synced from several peers to peers that have the same chain', async () => {
      const source = open('source');
      acceptBatch(source.chain, mineChain(source.chain.genesis, 10).blocks);
      const host = open('a');
      const handlers = serving(source.chain);
      const later: HandlerTable['getBlocks'] = (message) =>
        new Promise((resolve) => void clock.after(500, () => resolve(handlers.getBlocks!(message))));
      const feeders = [
        await greet(net, host, 'x', handlers),
        await greet(net, host, 'y', { ...handlers, getBlocks: later }),
      ];
      for (const { session } of feeders) session.notify({ $case: 'ping', value: { tip: encodeTip(source.chain.tip) } });
      await clock.until('the node has synced', () => host.chain.tip.hash === source.chain.tip.hash, 20_000);
      await clock.advance(1_000);
      for (const feeder of feeders) expect(feeder.count('getBlocks')).toBeGreaterThan(0);
      expect(feeders.flatMap(blocksReceived)).toEqual([]);
    });

    it('sends a locally mined block before storing it, and not again afterwards', async () => {
      const [finder, other] = (await mesh('a', 'b')) as [PeersHost, PeersHost];
      const watcher = await greet(net, finder, 'watcher');
      const block = finder.chain.validator.verify(mineOn(finder.chain.genesis));
      finder.peers.announce(block);
      await clock.until('the other node has the block', () => other.chain.tip.hash === block.hash, 1_000);
      expect(finder.chain.tip.height).toBe(0);
      accept(finder.chain, block);
      await clock.advance(1_000);
      expect(blocksReceived(watcher)).toEqual([block.hash]);
    });

    it('does not claim the work of a block that was announced but never stored', async () => {
      const [finder, other] = (await mesh('a', 'b')) as [PeersHost, PeersHost];
      // Mine more blocks than are announced individually, so that the other node lacks the parent.
      acceptBatch(finder.chain, mineChain(finder.chain.genesis, 12).blocks);
      finder.peers.announce(finder.chain.validator.verify(mineOn(finder.chain.tip, Array(100).fill('x'.repeat(500)))));
      await clock.until('the other node has the rest', () => other.chain.tip.height >= 12, 60_000);
      await clock.advance(60_000);
      expect(other.peers.views.list().find(({ id }) => id === 'a')).toMatchObject({ connected: true, score: 0 });
    });

    it('sends the new tip as soon as an announced block is stored', async () => {
      const [finder, other] = (await mesh('a', 'b')) as [PeersHost, PeersHost];
      const block = finder.chain.validator.verify(mineOn(finder.chain.genesis));
      finder.peers.announce(block);
      const tipAtOther = (): unknown => other.peers.views.list().find(({ id }) => id === 'a')?.tip;
      await clock.advance(100);
      expect(tipAtOther()).toBe(finder.chain.genesis.hash);
      accept(finder.chain, block);
      await clock.until('the other node knows the tip', () => tipAtOther() === block.hash, 100);
    });

    it('fetches a locally mined block back from a peer if it was lost before being stored', async () => {
      const [finder, other] = (await mesh('a', 'b')) as [PeersHost, PeersHost];
      const block = finder.chain.validator.verify(mineOn(finder.chain.genesis));
      finder.peers.announce(block);
      await clock.until('the other node has the block', () => other.chain.tip.hash === block.hash, 1_000);
      await clock.until('the miner has the block again', () => finder.chain.tip.hash === block.hash, 60_000);
    });

    it('announces every block of a short reorganisation, but only the tip of a long one', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const { chain } = host;
      acceptBatch(chain, mineChain(chain.genesis, 2).blocks);
      const short = mineChain(chain.genesis, 3).blocks;
      acceptBatch(chain, short);
      await clock.advance(20);
      expect(blocksReceived(peer).slice(-3)).toEqual(short.map(({ hash }) => hash));
      const long = mineChain(chain.genesis, 20).blocks;
      acceptBatch(chain, long);
      await clock.advance(20);
      expect(blocksReceived(peer)).toHaveLength(2 + 3 + 1);
      expect(blocksReceived(peer).at(-1)).toBe(long[19]!.hash);
    });

    it('measures the time from sending a block until the peer confirms it', async () => {
      net.conditions = { ...net.conditions, latencyMs: [10, 10] };
      const host = open('a');
      const responding = (result: Verdict_Result, afterMs: number): ScriptedPeer['handlers'] => ({
        newBlock: () =>
          new Promise((resolve) => {
            clock.after(afterMs, () => resolve({ $case: 'verdict', value: { result, code: 'x', detail: '' } }));
          }),
      });
      await greet(net, host, 'taker', responding(Verdict_Result.RESULT_ACCEPTED, 130));
      await greet(net, host, 'holder', responding(Verdict_Result.RESULT_DUPLICATE, 1_980));
      await greet(net, host, 'orphaned', responding(Verdict_Result.RESULT_ORPHAN, 0));
      await greet(net, host, 'refuser', responding(Verdict_Result.RESULT_REJECTED, 0));
      await greet(net, host, 'silent', responding(Verdict_Result.RESULT_ACCEPTED, 3_600_000));
      accept(host.chain, mineOn(host.chain.genesis));
      await clock.advance(60_000);
      const metric = await host.registry.getSingleMetric('minichain_block_propagation_seconds')!.get();
      const value = (name: string, le?: number): number | undefined =>
        metric.values.find((one) => 'metricName' in one && one.metricName === name && one.labels['le'] === le)?.value;
      expect(value('minichain_block_propagation_seconds_count')).toBe(2);
      expect(value('minichain_block_propagation_seconds_sum')).toBeCloseTo(0.15 + 2, 3);
      expect(value('minichain_block_propagation_seconds_bucket', 0.1)).toBe(0);
      expect(value('minichain_block_propagation_seconds_bucket', 0.25)).toBe(1);
      expect(value('minichain_block_propagation_seconds_bucket', 2.5)).toBe(2);
    });

    it('infers that clocks agree only from verdicts on recent blocks, including duplicate verdicts', async () => {
      const lines: string[] = [];
      const host = open('a', { log: pino({ level: 'info' }, { write: (line) => void lines.push(line) }) });
      let value: BodyOf<'verdict'> = { result: Verdict_Result.RESULT_REJECTED, code: 'time-too-new', detail: '' };
      const newBlock = (): Body => ({ $case: 'verdict', value });
      for (const name of ['x', 'y', 'z']) await greet(net, host, name, { newBlock });
      const logged = (part: string): number => lines.filter((line) => line.includes(part)).length;
      const mineAt = async (time: number): Promise<void> => {
        accept(host.chain, mineOn(host.chain.tip, [], { time }));
        await clock.advance(1_000);
      };
      await clock.advance(7_200_000);
      const now = nowSeconds(clock);
      await mineAt(now - 3_600);
      expect(logged("ahead of its peers'")).toBe(1);
      value = { result: Verdict_Result.RESULT_DUPLICATE, code: '', detail: '' };
      // Accepting a block with an old timestamp does not show that the clocks agree: a node whose clock is ahead also
      // sees everyone else's blocks as old.
      await mineAt(now - 3_000);
      expect(logged('agrees with those')).toBe(0);
      await mineAt(now);
      expect(logged('agrees with those')).toBe(1);
    });

    it('requests the missing ancestors from the sender of an orphan', async () => {
      const host = open('a');
      const other = open('other');
      const { blocks, nodes } = mineChain(host.chain.genesis, 4);
      acceptBatch(other.chain, blocks);
      const peer = await greet(net, other, 'helper');
      peer.session.close('only its handlers are wanted');
      const sender = await greet(net, host, 'x', {
        getHeaders: peer.handlers.getHeaders!,
        getBlocks: peer.handlers.getBlocks!,
      });
      expect((await announce(sender, blocks[3]!, nodes[3])).result).toBe(Verdict_Result.RESULT_ORPHAN);
      await clock.until('the gap is closed', () => host.chain.tip.hash === blocks[3]!.hash, 1_000);
    });

    it('rejects an invalid block with its rule code before banning the sender', async () => {
      const host = open('a');
      const sender = await greet(net, host, 'x');
      const bad = mineOn(host.chain.genesis, [], { coinbaseHeight: 5 });
      const verdict = await announce(sender, bad);
      expect(verdict).toMatchObject({ result: Verdict_Result.RESULT_REJECTED, code: 'bad-cb-height' });
      expect(sender.closedBecause).toBe('banned: bad-cb-height');
      expect(host.connected()).toEqual([]);
    });

    it('neither penalises the peer nor sends a verdict if storing the block fails', async () => {
      const host = open('a');
      const sender = await greet(net, host, 'x');
      host.chain.events.once('committing', () => {
        throw new Error('disk full');
      });
      const block = mineOn(host.chain.genesis);
      await expect(announce(sender, block)).rejects.toThrow('timeout');
      expect(host.peers.views.list()[0]).toMatchObject({ connected: true, score: 0 });
      expect((await announce(sender, block)).result).toBe(Verdict_Result.RESULT_ACCEPTED);
    });

    it('bans a peer that sends a NewBlock without a block', async () => {
      const host = open('a');
      const sender = await greet(net, host, 'x');
      sender.session.notify({ $case: 'newBlock', value: { block: undefined, tip: encodeTip(host.chain.genesis) } });
      await clock.advance(50);
      expect(sender.closedBecause).toBe('banned: malformed-message');
    });

    it('does not announce each block of a long sync, but announces the tip at its end', async () => {
      const source = open('source');
      const { blocks } = mineChain(source.chain.genesis, 700);
      acceptBatch(source.chain, blocks);
      const host = open('a');
      const watcher = await greet(net, host, 'watcher');
      const helper = await greet(net, source, 'helper');
      helper.session.close('only its handlers are wanted');
      const feeder = await greet(net, host, 'feeder', {
        getHeaders: helper.handlers.getHeaders!,
        getBlocks: helper.handlers.getBlocks!,
      });
      feeder.session.notify({ $case: 'ping', value: { tip: encodeTip(source.chain.tip) } });
      await clock.until('the node has synced', () => host.chain.tip.hash === source.chain.tip.hash, 20_000);
      await clock.advance(1_000);
      // The first few blocks are announced before the sync is recognised as long.
      expect(blocksReceived(watcher).length).toBeLessThanOrEqual(65);
      expect(blocksReceived(watcher).at(-1)).toBe(blocks.at(-1)!.hash);
    });
  });

  describe('transactions', () => {
    it('delivers each transaction to every node once', async () => {
      const members = await mesh('a', 'b', 'c', 'd');
      const watcher = await greet(net, members[3]!, 'watcher');
      const ids = [
        await submit(members[0]!, 'one'),
        await submit(members[1]!, 'two'),
        await submit(members[2]!, 'three'),
      ];
      await clock.until('all nodes have the entries', () => members.every(({ mempool }) => mempool.size === 3), 1_000);
      await clock.advance(1_000);
      expect(transactionsReceived(watcher).sort()).toEqual(ids.sort());
    });

    it('sends transactions in batches', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      for (let index = 0; index < 20; index++) await submit(host, `entry ${index}`);
      await clock.advance(200);
      expect(transactionsReceived(peer)).toHaveLength(20);
      expect(peer.count('newTransactions')).toBeLessThanOrEqual(2);
    });

    it('exchanges complete mempools in both directions when a session opens', async () => {
      const [a, b] = [open('a'), open('b')];
      for (let index = 0; index < 300; index++) {
        void a.mempool.submit(`a${index} ${'x'.repeat(3_000)}`);
        void b.mempool.submit(`b${index}`);
      }
      await clock.advance(1_000);
      const c = open('c', { bootstrap: [a.address, b.address] });
      await clock.until(
        'all nodes have all entries',
        () => [a, b, c].every(({ mempool }) => mempool.size === 600),
        10_000,
      );
    });

    /** Returns handlers that advertise `list` as pending and respond to requests with `serve(requested entries)`. */
    const advertising = <T extends Transaction>(
      list: readonly T[],
      serve: (wanted: T[]) => Transaction[],
    ): HandlerTable => ({
      getMempool: () => ({ $case: 'mempool', value: { ids: encodeHashes(list.map(({ id }) => id)) } }),
      getTransactions: ({ ids }) => {
        const wanted = new Set(ids.map((id) => hashFromBytes(id)));
        const answer = serve(list.filter(({ id }) => wanted.has(id)));
        return { $case: 'transactions', value: transactionsMessage(...answer) };
      },
    });

    it('still fetches the rest if some requested entries were mined in the meantime', async () => {
      const host = open('a');
      const list = Array.from({ length: 100 }, (_, index) => entry(`${index} ${'x'.repeat(16_000)}`));
      const [gone, kept] = [list.slice(0, 4), list.slice(4)];
      // Serve no more than fits in one message.
      await greet(
        net,
        host,
        'x',
        advertising(list, (wanted) => wanted.filter((item) => !gone.includes(item)).slice(0, 70)),
      );
      await clock.until('the node has the remaining entries', () => host.mempool.size === kept.length, 1_000);
      expect(gone.some(({ id }) => host.mempool.has(id))).toBe(false);
      expect(host.peers.views.list()[0]!.score).toBe(0);
    });

    it('stops requesting if the peer responds with other entries, with none, or with one at a time', async () => {
      const host = open('a');
      const list = Array.from({ length: 2_500 }, (_, index) => entry(`entry ${index}`));
      const [other, none, one] = [
        await greet(
          net,
          host,
          'other',
          advertising(list, () => [entry('never asked for')]),
        ),
        await greet(
          net,
          host,
          'none',
          advertising(list, () => []),
        ),
        await greet(
          net,
          host,
          'one',
          advertising(list, (wanted) => wanted.slice(-1)),
        ),
      ];
      await clock.advance(60_000);
      // The list has two pages, and each is requested at most once.
      expect([other, none, one].map((peer) => peer.count('getTransactions'))).toEqual([1, 2, 2]);
      expect(host.mempool.size).toBe(2);
      const scores = new Map(host.peers.views.list().map(({ id, score }) => [id, score]));
      expect([...scores.values()].filter((score) => score > 0)).toHaveLength(1);
      expect(scores.get('other')).toBeGreaterThan(15);
    });

    it('relays entries returned by a reorganisation to peers that have not seen them', async () => {
      const host = open('a');
      const { chain, mempool } = host;
      const item = entry('given back');
      accept(chain, mineOn(chain.genesis, [item]));
      const peer = await greet(net, host, 'x');
      acceptBatch(chain, mineChain(chain.genesis, 2).blocks);
      expect(mempool.has(item.id)).toBe(true);
      await clock.advance(100);
      expect(transactionsReceived(peer)).toEqual([item.id]);
    });

    it('does not send an entry back to its sender', async () => {
      const host = open('a');
      const [x, y] = [await greet(net, host, 'x'), await greet(net, host, 'y')];
      const item = entry('from x');
      x.session.notify({ $case: 'newTransactions', value: transactionsMessage(item) });
      await clock.advance(200);
      expect(transactionsReceived(x)).toEqual([]);
      expect(transactionsReceived(y)).toEqual([item.id]);
    });

    it('bans the sender of an invalid transaction, but accepts the valid ones', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const good = entry('good');
      const coinbase = mineOn(host.chain.genesis).transactions[0]!;
      peer.session.notify({ $case: 'newTransactions', value: transactionsMessage(coinbase, good) });
      await clock.advance(200);
      expect(host.mempool.has(good.id)).toBe(true);
      expect(peer.closedBecause).toBe('banned: bad-txn-kind');
    });

    it('ignores entries that are already in the chain', async () => {
      const host = open('a');
      const item = entry('mined');
      accept(host.chain, mineOn(host.chain.genesis, [item]));
      const peer = await greet(net, host, 'x');
      peer.session.notify({ $case: 'newTransactions', value: transactionsMessage(item) });
      await clock.advance(200);
      expect(host.mempool.size).toBe(0);
      expect(host.peers.views.list()[0]!.score).toBe(0);
    });

    it('serves entries by id, and rejects a request with too many ids', async () => {
      const host = open('a');
      const ids: string[] = [];
      for (let index = 0; index < 3; index++) ids.push(await submit(host, `entry ${index}`));
      const peer = await greet(net, host, 'x');
      const ask = async (wanted: string[]): Promise<string[]> => {
        const request: Body = {
          $case: 'getTransactions',
          value: { ids: wanted.map((id) => Buffer.from(id, 'hex').reverse()) },
        };
        const answer = await clock.during('a response', peer.session.request(request, 'transactions', 5_000));
        return [...decodeTransactions(answer)].map(({ id }) => id);
      };
      expect(await ask([ids[2]!, 'f'.repeat(64), ids[0]!])).toEqual([ids[2], ids[0]]);
      await expect(ask(Array<string>(2_001).fill(ids[0]!))).rejects.toThrow('closed');
      expect(peer.closedBecause).toBe('banned: oversized-message');
    });
  });

  it('adopts all blocks that a node behind a router mined while it was isolated', async () => {
    const members = await mesh('a', 'b', 'c');
    acceptBatch(members[0]!.chain, mineChain(members[0]!.chain.genesis, 5).blocks);
    await clock.until('all nodes have the blocks', () => members.every(({ chain }) => chain.tip.height === 5), 1_000);
    const hermit = open('hermit', { bootstrap: ['a:9000'] });
    net.partition(['a', 'b', 'c'], ['hermit']);
    const own = mineChain(hermit.chain.genesis, 40, (index) => [`hermit ${index}`]);
    acceptBatch(hermit.chain, own.blocks);
    net.heal();
    await clock.until(
      'all nodes follow the isolated node',
      () => members.every(({ chain }) => chain.tip.hash === own.blocks.at(-1)!.hash),
      60_000,
    );
    expect(chainData(members[2]!.chain)).toHaveLength(40);
    const next = mineOn(nodeOf(own.blocks.at(-1)!, own.nodes[38]!));
    accept(hermit.chain, next);
    await clock.until(
      'the new block reaches all nodes promptly',
      () => members.every(({ chain }) => chain.tip.hash === next.hash),
      200,
    );
  });
});
