import { describe, expect, it } from 'vitest';
import { accept, entry, genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { postAll } from '../../../../../test/support/post-all.js';
import { ScriptedPeer, serving } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../../consensus/block.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { decodePositions, encodePositions } from './entry-positions.js';
import { Verdict_Result } from '../generated/minichain/v1/peer.js';
import type { BodyOf } from '../protocol/messages.js';
import { shortIdsOf } from './short-ids.js';
import { encodeTip } from '../protocol/wire.js';

const { RESULT_ACCEPTED, RESULT_DUPLICATE, RESULT_ORPHAN, RESULT_REJECTED } = Verdict_Result;
const DATA = 'x'.repeat(500);
const HUGE = Buffer.alloc(1_100_000);

type Compact = BodyOf<'newCompactBlock'>;

const rawOf = (list: readonly Transaction[]): { raw: Buffer }[] => list.map(({ bytes }) => ({ raw: bytes }));

describe('Compact blocks', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const rebuilds = async (host: PeersHost): Promise<Record<string, number>> => {
    const { values } = await host.registry.getSingleMetric('minichain_compact_blocks_total')!.get();
    return Object.fromEntries(values.flatMap(({ labels, value }) => (value > 0 ? [[labels['from'], value]] : [])));
  };
  /** Returns the total number of bytes that a node has sent and received. */
  const traffic = async (host: PeersHost): Promise<number> => {
    const { values } = await host.registry.getSingleMetric('minichain_peer_message_bytes_total')!.get();
    return values.reduce((sum, { value }) => sum + value, 0);
  };
  const post = async (host: PeersHost, count: number, text = DATA): Promise<Transaction[]> => {
    const data = Array.from({ length: count }, (_, n) => `${n} ${text}`);
    return clock.during('the entries are stored', postAll(host.mempool, data));
  };
  const scoreOf = (host: PeersHost, name: string): number | undefined =>
    host.peers.views.list().find(({ id }) => id === name)?.score;

  /** Builds a compact announcement that includes no entries. */
  const compact = (block: Block, change: Partial<Compact> = {}): Compact => {
    const [coinbase, ...entries] = block.transactions;
    return {
      header: { raw: block.bytes.subarray(0, HEADER_BYTES) },
      coinbase: { raw: coinbase!.bytes },
      shortIds: shortIdsOf(
        block.hash,
        entries.map(({ id }) => id),
      ),
      included: Buffer.alloc(0),
      entries: [],
      tip: encodeTip(genesisNode()),
      ...change,
    };
  };
  const announce = (peer: ScriptedPeer, value: Compact): Promise<BodyOf<'verdict'>> =>
    clock.during('a verdict', peer.session.request({ $case: 'newCompactBlock', value }, 'verdict', 60_000));
  /** Returns handlers that serve the requested entries of `block`. */
  const servingEntriesOf = (block: Block): ScriptedPeer['handlers'] => ({
    getBlockEntries: ({ hash, wanted }) => {
      expect(hash).toEqual(hashToBytes(block.hash));
      const entries = block.transactions.slice(1);
      const positions = decodePositions(wanted, entries.length);
      return { $case: 'blockEntries', value: { entries: rawOf(positions.map((position) => entries[position]!)) } };
    },
  });

  describe('between nodes', () => {
    it('uses less than a twentieth of the full block size per link if all nodes have the entries', async () => {
      const [a, b, c] = [open('a'), open('b', { bootstrap: ['a:9000'] }), open('c', { bootstrap: ['b:9000'] })];
      a.peers.controls.refuse('c');
      await clock.until(
        'the nodes are connected in a row',
        () => b.connected().join() === 'a,c' && a.connected().join() === 'b',
      );
      const entries = await post(a, 1_500, 'x'.repeat(660));
      await clock.until('all nodes have the entries', () =>
        [b, c].every(({ mempool }) => mempool.size === entries.length),
      );
      await clock.advance(1_000);
      const before = await Promise.all([a, c].map(traffic));
      const block = mineOn(a.chain.genesis, entries);
      expect(block.bytes.length).toBeGreaterThan(1_000_000);
      accept(a.chain, block);
      await clock.until('all have the block', () => [b, c].every(({ chain }) => chain.tip.hash === block.hash), 1_000);
      const after = await Promise.all([a, c].map(traffic));
      for (const link of [0, 1]) expect(after[link]! - before[link]!).toBeLessThan(block.bytes.length / 20);
      expect([await rebuilds(b), await rebuilds(c)]).toEqual([{ mempool: 1 }, { mempool: 1 }]);
    });

    it('includes entries that the peer has not been sent, and sends the full block if they are most of it', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const old = await post(host, 60);
      await clock.until('the peer has the entries', () => peer.count('newTransactions') > 0);
      await clock.advance(1_000);
      const fresh = [entry('fresh'), entry('fresher')];
      accept(host.chain, mineOn(host.chain.tip, [...old.slice(0, 40), ...fresh]));
      accept(host.chain, mineOn(host.chain.tip, [...old.slice(40), ...Array.from({ length: 30 }, () => entry(DATA))]));
      await clock.advance(100);
      const { included, entries, shortIds } = peer.last('newCompactBlock')!;
      expect([decodePositions(included, 42), entries]).toEqual([[40, 41], rawOf(fresh)]);
      expect(shortIds).toHaveLength(42 * 5);
      expect([peer.count('newCompactBlock'), peer.count('newBlock')]).toEqual([1, 1]);
    });

    it('sends the full block if the peer lacks the feature or the block is small', async () => {
      const host = open('a');
      const older = new ScriptedPeer(net, 'older', serving(host.chain));
      older.dial(host.address);
      older.sayHello(host.chain.genesis, host.chain.genesis, { features: ['unsupported'] });
      const peer = await greet(net, host, 'x');
      await clock.until('both peers are connected', () => host.connected().length === 2);
      const entries = await post(host, 60);
      await clock.advance(1_000);
      accept(host.chain, mineOn(host.chain.tip, entries.slice(0, 20)));
      accept(host.chain, mineOn(host.chain.tip, entries.slice(20)));
      await clock.advance(100);
      expect([older, peer].map((one) => [one.count('newBlock'), one.count('newCompactBlock')])).toEqual([
        [2, 0],
        [1, 1],
      ]);
    });
  });

  describe('from a peer', () => {
    it('does not request entries that have just arrived and are still being stored', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      const value = { transactions: rawOf(block.transactions.slice(1)) };
      peer.session.notify({ $case: 'newTransactions', value });
      expect((await announce(peer, compact(block))).result).toBe(RESULT_ACCEPTED);
      expect(await rebuilds(host)).toEqual({ mempool: 1 });
    });

    it('requests the entries that are missing from the mempool', async () => {
      const host = open('a');
      const pending = await post(host, 40);
      const block = mineOn(host.chain.genesis, [entry('one'), ...pending, entry('two')]);
      const peer = await greet(net, host, 'x', servingEntriesOf(block));
      expect((await announce(peer, compact(block))).result).toBe(RESULT_ACCEPTED);
      expect(host.chain.tip.hash).toBe(block.hash);
      expect(decodePositions(peer.last('getBlockEntries')!.wanted, 42)).toEqual([0, 41]);
      expect(await rebuilds(host)).toEqual({ missing: 1 });
    });

    it('fetches all entries after a short id collision, without penalising the peer', async () => {
      const host = open('a');
      const [other, ...pending] = await post(host, 40);
      const block = mineOn(host.chain.genesis, [entry('one'), ...pending]);
      const peer = await greet(net, host, 'x', servingEntriesOf(block));
      const shortIds = shortIdsOf(
        block.hash,
        [other!, ...pending].map(({ id }) => id),
      );
      expect((await announce(peer, compact(block, { shortIds }))).result).toBe(RESULT_ACCEPTED);
      expect(host.chain.tip.hash).toBe(block.hash);
      expect([scoreOf(host, 'x'), await rebuilds(host)]).toEqual([0, { all: 1 }]);
    });

    it('gets the block from another peer or by sync if the first peer does not send the missing entries', async () => {
      const host = open('a');
      const source = open('s');
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      accept(source.chain, block);
      const silent = await greet(net, host, 'silent', { getBlockEntries: () => new Promise(() => {}) });
      const verdict = announce(silent, compact(block));
      await clock.until('the entries are requested', () => silent.count('getBlockEntries') === 1);
      const honest = await greet(net, host, 'honest', servingEntriesOf(block));
      expect((await announce(honest, compact(block))).result).toBe(RESULT_ACCEPTED);
      expect(host.chain.tip.hash).toBe(block.hash);
      expect([RESULT_DUPLICATE, RESULT_ORPHAN]).toContain((await verdict).result);

      const next = mineOn(host.chain.tip, Array(50).fill(DATA));
      accept(source.chain, next);
      const forgetful = await greet(net, host, 'forgetful', {
        ...serving(source.chain),
        getBlockEntries: () => ({ $case: 'blockEntries', value: { entries: [] } }),
      });
      const value = compact(next, { tip: encodeTip(source.chain.tip) });
      expect((await announce(forgetful, value)).result).toBe(RESULT_ORPHAN);
      await clock.until('the node has synced', () => host.chain.tip.hash === next.hash, 60_000);
      expect(['silent', 'honest', 'forgetful'].map((name) => scoreOf(host, name))).toEqual([0, 0, 0]);
      expect(await rebuilds(host)).toEqual({ missing: 1, failed: 2 });
    });

    it("keeps the peer's blocks in order while entries are being fetched", async () => {
      const host = open('a');
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      const child = mineOn(nodeOf(block, host.chain.genesis));
      const peer = await greet(net, host, 'x', servingEntriesOf(block));
      const first = peer.session.request({ $case: 'newCompactBlock', value: compact(block) }, 'verdict', 5_000);
      const value = { block: { raw: child.bytes }, tip: encodeTip(host.chain.genesis) };
      const second = peer.session.request({ $case: 'newBlock', value }, 'verdict', 5_000);
      const verdicts = await clock.during('both verdicts', Promise.all([first, second]));
      expect(verdicts.map(({ result }) => result)).toEqual([RESULT_ACCEPTED, RESULT_ACCEPTED]);
      expect(host.chain.tip.hash).toBe(child.hash);
      expect(peer.count('getHeaders')).toBe(0);
    });

    it('validates the header before rebuilding the block', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const data = Array<string>(50).fill(DATA);
      const known = mineOn(host.chain.genesis, data);
      accept(host.chain, known);
      expect((await announce(peer, compact(known))).result).toBe(RESULT_DUPLICATE);
      const orphan = mineOn(nodeOf(mineOn(host.chain.genesis), host.chain.genesis), data);
      expect((await announce(peer, compact(orphan))).result).toBe(RESULT_ORPHAN);
      const tooNew = mineOn(host.chain.tip, data, { time: Math.floor(clock.nowMs() / 1_000) + 10_000 });
      expect(await announce(peer, compact(tooNew))).toMatchObject({ result: RESULT_REJECTED, code: 'time-too-new' });
      const old = mineOn(host.chain.genesis, data, { time: host.chain.genesis.time });
      expect(await announce(peer, compact(old))).toMatchObject({ result: RESULT_REJECTED, code: 'time-too-old' });
      expect([peer.count('getBlockEntries'), await rebuilds(host)]).toEqual([0, {}]);
    });

    it.each<[string, Partial<Compact>, string]>([
      ['without a coinbase', { coinbase: undefined }, 'malformed-message'],
      ['without a header', { header: undefined }, 'malformed-message'],
      ['with a truncated short id', { shortIds: Buffer.alloc(7) }, 'malformed-message'],
      ['with more short ids than a block has entries', { shortIds: Buffer.alloc(50_000) }, 'oversized-message'],
      ['with an index beyond the end of the block', { included: encodePositions([50]) }, 'malformed-message'],
      ['with a huge index bitmap', { included: Buffer.alloc(1_000_000, 0xff) }, 'malformed-message'],
      [
        'with more bytes than a block may have',
        { included: encodePositions([1]), entries: [{ raw: HUGE }] },
        'oversized-message',
      ],
      ['with fewer entries than indexes', { included: encodePositions([1, 2]) }, 'unrequested-data'],
    ])('penalises a compact block %s', async (_, change, code) => {
      const host = open('a');
      const peer = await greet(net, host, 'x');
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      peer.session.notify({ $case: 'newCompactBlock', value: compact(block, change) });
      await clock.until('the peer is penalised', () => blamedFor(host, code) > 0);
      expect(peer.count('getBlockEntries')).toBe(0);
    });

    const blamedFor = (host: PeersHost, code: string): number =>
      host.peers.controls.bans().filter((ban) => ban.code === code).length + (scoreOf(host, 'x') ?? 0);

    it('bans a peer that serves entries that are not in the block', async () => {
      const host = open('a');
      await post(host, 10);
      const pending = host.mempool.list(0, 10);
      const block = mineOn(host.chain.genesis, [...pending, entry('one')]);
      const peer = await greet(net, host, 'x', {
        getBlockEntries: ({ wanted }) => {
          const entries = rawOf(decodePositions(wanted, 11).map(() => entry('another')));
          return { $case: 'blockEntries', value: { entries } };
        },
      });
      expect(await announce(peer, compact(block))).toMatchObject({ result: RESULT_REJECTED, code: 'bad-txnmrklroot' });
      expect(peer.count('getBlockEntries')).toBe(2);
      await clock.until('the peer is banned', () => peer.closedBecause !== undefined);
      expect(host.chain.validator.invalidCode(block.hash)).toBeUndefined();
      const honest = await greet(net, host, 'y', servingEntriesOf(block));
      expect((await announce(honest, compact(block))).result).toBe(RESULT_ACCEPTED);
    });

    it('penalises a peer that sends more entries than requested, or requests an entry that does not exist', async () => {
      const host = open('a');
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      const entries = rawOf([...block.transactions.slice(1), entry('more')]);
      const peer = await greet(net, host, 'x', {
        getBlockEntries: () => ({ $case: 'blockEntries', value: { entries } }),
      });
      peer.session.notify({ $case: 'newCompactBlock', value: compact(block) });
      await clock.until('the peer is penalised', () => blamedFor(host, 'unrequested-data') > 0);
      const asking = await greet(net, host, 'y');
      const pending = await post(host, 50);
      await clock.advance(1_000);
      const mined = mineOn(host.chain.genesis, pending);
      accept(host.chain, mined);
      await clock.until('the block is announced', () => asking.count('newCompactBlock') === 1);
      const ask = async (hash: Buffer, wanted: Buffer): Promise<BodyOf<'blockEntries'>> => {
        const request = { $case: 'getBlockEntries', value: { hash, wanted } } as const;
        return clock.during('a response', asking.session.request(request, 'blockEntries', 5_000));
      };
      const some = await ask(hashToBytes(mined.hash), encodePositions([3, 49]));
      expect(some.entries).toEqual(rawOf([pending[3]!, pending[49]!]));
      expect((await ask(Buffer.alloc(32, 1), Buffer.alloc(1_000_000, 0xff))).entries).toEqual([]);
      expect(scoreOf(host, 'y')).toBe(0);
      const value = { hash: hashToBytes(mined.hash), wanted: encodePositions([50]) };
      asking.session.notify({ $case: 'getBlockEntries', value });
      await clock.until('the peer is penalised', () => asking.closedBecause !== undefined || scoreOf(host, 'y')! > 0);
    });

    it('penalises a peer that keeps repeating a compact block, or never advertised the feature', async () => {
      const host = open('a');
      const stubborn = await greet(net, host, 'x', { getBlockEntries: () => new Promise(() => {}) });
      const block = mineOn(host.chain.genesis, Array(50).fill(DATA));
      for (let second = 0; second < 40 && stubborn.closedBecause === undefined; second++) {
        for (let count = 0; count < 15; count++) {
          stubborn.session.notify({ $case: 'newCompactBlock', value: compact(block) });
        }
        await clock.advance(1_000);
      }
      expect(stubborn.closedBecause).toMatch(/too-many-messages|flood of new/);
      expect(stubborn.count('getBlockEntries')).toBeLessThan(10);

      const older = new ScriptedPeer(net, 'older', serving(host.chain));
      older.dial(host.address);
      older.sayHello(host.chain.genesis, host.chain.genesis, { features: [] });
      await clock.until('the peer is connected', () => host.connected().includes('older'));
      older.session.notify({ $case: 'newCompactBlock', value: compact(block) });
      await clock.until(
        'the peer is penalised',
        () => older.closedBecause !== undefined || scoreOf(host, 'older')! > 0,
      );
      expect(older.count('getBlockEntries')).toBe(0);
    });
  });
});
