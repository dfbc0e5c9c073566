import { describe, expect, it } from 'vitest';
import { accept, acceptBatch, mineChain, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import {
  dataOf,
  handlersOf,
  lines,
  messageOf,
  pendingAt,
  pushedTo,
  type Source,
} from '../../../../../test/support/entry-dialogue.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import type { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import type { Entry, Poolable } from '../../../../consensus/transaction.js';
import type { HandlerTable } from '../sessions/session.js';
import { encodeHashes } from '../protocol/wire.js';

describe('Entries with a peer that lists its mempool', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const announce = (peer: ScriptedPeer, entries: readonly Poolable[], tip: BlockNode): void =>
    peer.session.notify({ $case: 'newTransactions', value: messageOf(entries, tip) });
  const expectPending = async (host: PeersHost, entries: readonly Entry[]): Promise<void> => {
    await clock.until('the entries are pending', () => host.mempool.size >= entries.length, 10_000);
    expect(pendingAt(host)).toEqual(dataOf(entries));
  };
  /** Connects a peer with an empty mempool, and lets the first fetch finish. */
  const connect = async (host: PeersHost): Promise<{ peer: ScriptedPeer; source: Source }> => {
    const source: Source = { tip: host.chain.genesis, pending: [] };
    const peer = await greet(net, host, 'x', handlersOf(source));
    await clock.advance(1_000);
    return { peer, source };
  };

  it("accepts a new peer's pending entries before those that it announces", async () => {
    const host = open('a');
    const all = lines(3);
    const handlers = handlersOf({ tip: host.chain.genesis, pending: all.slice(0, 2) });
    const getTransactions: HandlerTable['getTransactions'] = (message) =>
      new Promise((resolve) => void clock.after(500, () => resolve(handlers.getTransactions!(message))));
    const peer = await greet(net, host, 'x', { ...handlers, getTransactions });
    announce(peer, all.slice(2), host.chain.genesis);
    await expectPending(host, all);
  });

  it('accepts a short message after the long one before it', async () => {
    const host = open('a');
    const { peer, source } = await connect(host);
    const all = lines(1_501);
    announce(peer, all.slice(0, -1), source.tip);
    announce(peer, all.slice(-1), source.tip);
    await expectPending(host, all);
    expect(peer.count('getMempool')).toBe(1);
  });

  it("holds entries back until the block at the sender's tip arrives", async () => {
    const host = open('a');
    const { peer } = await connect(host);
    const [mined, pending] = lines(2) as [Entry, Entry];
    const block = mineOn(host.chain.genesis, [mined]);
    announce(peer, [pending], nodeOf(block, host.chain.genesis));
    await clock.advance(200);
    expect(host.mempool.size).toBe(0);
    accept(host.chain, block);
    await expectPending(host, [pending]);
    expect([peer.count('getMempool'), peer.count('getBlocks')]).toEqual([1, 0]);
  });

  it('takes the entries of a block that it does not get, without storing the block', async () => {
    const host = open('a');
    const { peer, source } = await connect(host);
    const all = lines(3);
    const block = mineOn(host.chain.genesis, all.slice(0, 2));
    Object.assign(source, { tip: nodeOf(block, host.chain.genesis), pending: all.slice(2), blocks: [block] });
    announce(peer, source.pending, source.tip);
    await expectPending(host, all);
    expect(host.chain.node(block.hash)).toBeUndefined();
  });

  it('stops waiting for a tip that the sender has left, although the chain keeps growing', async () => {
    const host = open('a');
    const { peer, source } = await connect(host);
    const all = lines(1);
    source.pending = all;
    announce(peer, all, mineChain(host.chain.genesis, 100).nodes.at(-1)!);
    for (let block = 0; block < 10; block++) {
      await clock.advance(300);
      accept(host.chain, mineOn(host.chain.tip, [`other ${block}`]));
    }
    expect(pendingAt(host)).toEqual(dataOf(all));
  });

  it('takes no entries from a block whose body does not match its header', async () => {
    const host = open('a');
    const { genesis } = host.chain;
    const block = mineOn(genesis, ['named']);
    const raw = Buffer.concat([
      block.bytes.subarray(0, HEADER_BYTES),
      mineOn(genesis, []).bytes.subarray(HEADER_BYTES),
    ]);
    const handlers = handlersOf({ tip: nodeOf(block, genesis), pending: lines(1) });
    const getBlocks: HandlerTable['getBlocks'] = () => ({ $case: 'blocks', value: { blocks: [{ raw }] } });
    const peer = await greet(net, host, 'x', { ...handlers, getBlocks });
    await clock.until('the block is requested', () => peer.count('getBlocks') > 0, 10_000);
    await clock.advance(5_000);
    expect(host.mempool.size).toBe(0);
  });

  it('recovers a dropped entry that the sender has mined since', async () => {
    const host = open('a');
    const { peer, source } = await connect(host);
    const all = lines(2);
    const block = mineOn(host.chain.genesis, all);
    Object.assign(source, { tip: nodeOf(block, host.chain.genesis), blocks: [block] });
    announce(peer, all.slice(1), nodeOf(mineOn(host.chain.genesis, all.slice(0, 1)), host.chain.genesis));
    await expectPending(host, all);
  });

  it('leaves no gap if the sender mines an entry between listing and serving it', async () => {
    const host = open('a');
    const all = lines(2);
    const block = mineOn(host.chain.genesis, all.slice(0, 1));
    const source: Source = { tip: host.chain.genesis, pending: all, blocks: [block] };
    const handlers = handlersOf(source);
    const getTransactions: HandlerTable['getTransactions'] = (message) => {
      Object.assign(source, { tip: nodeOf(block, host.chain.genesis), pending: all.slice(1) });
      return handlers.getTransactions!(message);
    };
    await greet(net, host, 'x', { ...handlers, getTransactions });
    await expectPending(host, all);
  });

  it("asks again while entries are returning to the sender's mempool", async () => {
    const host = open('a');
    const all = lines(2);
    const source: Source = { tip: host.chain.genesis, pending: all.slice(1), isReturning: true };
    const peer = await greet(net, host, 'x', handlersOf(source));
    await clock.until('a second request', () => peer.count('getMempool') === 2);
    Object.assign(source, { pending: all, isReturning: false });
    await expectPending(host, all);
  });

  it('gets all entries in order although its mempool is full and its queue overflows', async () => {
    const host = open('a', { limits: { maxTransactions: 2_500, maxBytes: 10_000_000 } });
    const { peer, source } = await connect(host);
    const all = lines(20_000);
    source.pending = all;
    for (let start = 0; start < all.length; start += 2_000) {
      announce(peer, all.slice(start, start + 2_000), source.tip);
      // Messages that arrive together leave the queue together, and the rest might then fit into it.
      await clock.advance(500);
    }
    expect(peer.count('getTransactions')).toBe(0);
    const mined: Poolable[] = [];
    while (mined.length < all.length) {
      await clock.until('the mempool is full', () => !host.mempool.isReconciling && host.mempool.size === 2_000);
      const entries = host.mempool.list(0, 2_000);
      mined.push(...entries);
      accept(host.chain, mineOn(host.chain.tip, entries));
    }
    expect(dataOf(mined)).toEqual(dataOf(all));
    expect(peer.count('getMempool')).toBe(2);
    expect(host.peers.views.list()[0]).toMatchObject({ connected: true, score: 0 });
  });

  it('relays the entries of several disconnected blocks in order', async () => {
    const host = open('a');
    const all = lines(2_700);
    const { genesis } = host.chain;
    acceptBatch(host.chain, mineChain(genesis, 3, (index) => all.slice(index * 900, (index + 1) * 900)).blocks);
    const peer = await greet(net, host, 'x');
    acceptBatch(host.chain, mineChain(genesis, 4).blocks);
    await clock.until('all entries are relayed', () => pushedTo(peer).length === all.length, 10_000);
    expect(pushedTo(peer)).toEqual(dataOf(all));
  });

  it("takes the entries of a real peer's rival branch before its pending ones", async () => {
    net.partition(['a'], ['b']);
    const [a, b] = [open('a'), open('b', { bootstrap: ['a:9000'] })];
    const all = lines(4);
    acceptBatch(a.chain, mineChain(a.chain.genesis, 3, (index) => [all[index]!]).blocks);
    acceptBatch(b.chain, mineChain(b.chain.genesis, 3).blocks);
    await clock.during('the entry is stored', a.mempool.acceptFromPeer(all.slice(3), 'c'));
    net.heal();
    await clock.until('the nodes are connected', () => b.connected().length === 1);
    await expectPending(b, all);
  });

  it('penalises a peer that responds with another block', async () => {
    const host = open('a');
    const { genesis } = host.chain;
    const source: Source = { tip: nodeOf(mineOn(genesis, ['named']), genesis), pending: lines(1) };
    const blocks = [{ raw: mineOn(genesis, ['other']).bytes }];
    await greet(net, host, 'x', { ...handlersOf(source), getBlocks: () => ({ $case: 'blocks', value: { blocks } }) });
    await clock.until('the peer is penalised', () => host.peers.views.list()[0]!.score > 0, 10_000);
    expect(host.mempool.size).toBe(0);
  });

  describe('that is a simple node, and names no tip', () => {
    const raw = (entries: readonly Entry[]) => entries.map(({ bytes }) => ({ raw: bytes }));

    it('fetches its pending entries, and accepts announced ones meanwhile', async () => {
      const host = open('a');
      const [pending, announced] = lines(2) as [Entry, Entry];
      const { promise: released, resolve: release } = Promise.withResolvers<void>();
      const peer = await greet(net, host, 'x', {
        getMempool: () => ({ $case: 'mempool', value: { ids: encodeHashes([pending.id]) } }),
        getTransactions: () =>
          released.then(() => ({ $case: 'transactions', value: { transactions: raw([pending]) } })),
      });
      peer.session.notify({ $case: 'newTransactions', value: { transactions: raw([announced]) } });
      await expectPending(host, [announced]);
      release();
      await expectPending(host, [announced, pending]);
    });

    it('drops what does not fit into the mempool', async () => {
      const host = open('a', { limits: { maxTransactions: 10, maxBytes: 1_000_000 } });
      const peer = await greet(net, host, 'x');
      const all = lines(20);
      peer.session.notify({ $case: 'newTransactions', value: { transactions: raw(all) } });
      await expectPending(host, all.slice(0, 8));
      accept(host.chain, mineOn(host.chain.tip, all.slice(0, 8)));
      await clock.advance(5_000);
      expect(pendingAt(host)).toEqual([]);
    });
  });

  it.each([
    ['this node', [], ['receipts']],
    ['the peer', ['receipts'], []],
  ] as const)('is the generation if %s lacks the feature "receipts"', async (_, own, theirs) => {
    const host = open('a', { extension: { features: own } });
    const handlers = handlersOf({ tip: host.chain.genesis, pending: lines(2) });
    await greet(net, host, 'x', handlers, { features: [...theirs] });
    await expectPending(host, lines(2));
  });
});
