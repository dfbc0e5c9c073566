import { describe, expect, it } from 'vitest';
import { accept, acceptBatch, entry, mineChain, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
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
import { greet, type HostOptions, type PeersHost } from '../../../../../test/support/peers-host.js';
import type { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Entry } from '../../../../consensus/transaction.js';
import { TO_ALL_PEERS, type EntryPolicy } from '../extension/entry-policy.js';
import type { HandlerTable } from '../sessions/session.js';

const RECEIPT = { $case: 'receipt', value: {} } as const;
/** Three of these fill a message. */
const large = (count: number): Entry[] => Array.from({ length: count }, (_, n) => entry(`${n} `.padEnd(10_000, 'x')));

describe('Entries with a peer that sends receipts', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const openMember = (options: HostOptions = {}): PeersHost =>
    open('a', { ...options, extension: { features: ['receipts'], ...options.extension } });
  const connect = (host: PeersHost, name: string, handlers: HandlerTable = {}): Promise<ScriptedPeer> =>
    greet(net, host, name, { newTransactions: () => RECEIPT, ...handlers }, { features: ['receipts'] });
  const post = (host: PeersHost, entries: readonly Entry[]): Promise<unknown> =>
    clock.during('the entries are stored', host.mempool.post(entries));
  const expectPushed = async (peer: ScriptedPeer, entries: readonly Entry[]): Promise<void> => {
    await clock.until('the entries arrive', () => pushedTo(peer).length >= entries.length);
    expect(pushedTo(peer)).toEqual(dataOf(entries));
  };

  describe('the sender', () => {
    it('pushes the entries from before the session, and requests no list', async () => {
      const host = openMember();
      await post(host, lines(3));
      const peer = await connect(host, 'x');
      await expectPushed(peer, lines(3));
      expect(peer.last('newTransactions')?.startsOver).toBe(true);
      expect(peer.count('getMempool')).toBe(0);
    });

    it('pauses after two messages without a receipt, and continues with the next entry when one arrives', async () => {
      const host = openMember();
      const { promise: receipt, resolve: confirm } = Promise.withResolvers<typeof RECEIPT>();
      const peer = await connect(host, 'x', { newTransactions: () => receipt });
      await post(host, large(12));
      await clock.advance(5_000);
      expect(pushedTo(peer)).toEqual(dataOf(large(6)));
      confirm(RECEIPT);
      await expectPushed(peer, large(12));
    });

    it('sends as much more without a receipt as the policy allows for that peer, in order', async () => {
      let lagBytes = 0;
      const entries: EntryPolicy = {
        ...TO_ALL_PEERS,
        extraCreditBytes: ({ nodeId }) => (nodeId === 'x' ? lagBytes : 0),
      };
      const host = openMember({ extension: { entries } });
      const silent = { newTransactions: () => new Promise<never>(() => {}) };
      const [x, y] = [await connect(host, 'x', silent), await connect(host, 'y', silent)];
      await post(host, large(30));
      await clock.advance(1_000);
      lagBytes = 60_000;
      await clock.advance(5_000);
      expect([pushedTo(x), pushedTo(y)]).toEqual([dataOf(large(12)), dataOf(large(6))]);
    });

    it('continues when a receipt has been missing for 30 s, and repeats nothing', async () => {
      const host = openMember();
      const peer = await connect(host, 'x', { newTransactions: () => new Promise(() => {}) });
      await post(host, large(9));
      await clock.advance(29_000);
      expect(pushedTo(peer)).toHaveLength(6);
      await expectPushed(peer, large(9));
    });

    it('starts over at the front of its queue when it gets GetMempool, and lists nothing', async () => {
      const host = openMember();
      const peer = await connect(host, 'x');
      const all = lines(3);
      await post(host, all);
      await expectPushed(peer, all);
      accept(host.chain, mineOn(host.chain.tip, all.slice(0, 1)));
      await clock.until('the first entry is mined', () => host.mempool.size === 2);

      const list = peer.session.request({ $case: 'getMempool', value: {} }, 'mempool', 1_000);
      expect((await clock.during('the response arrives', list)).ids).toEqual([]);
      await expectPushed(peer, [...all, ...all.slice(1)]);
      expect(peer.last('newTransactions')).toMatchObject({ startsOver: true, tip: { length: 2 } });
    });
  });

  describe('the sender, with a proposer', () => {
    /** Connects the peers x and y. The first proposer is x. */
    const withProposer = async () => {
      const role = { proposer: 'x' };
      const entries: EntryPolicy = {
        ...TO_ALL_PEERS,
        canWait: ({ nodeId }) => nodeId !== role.proposer,
        watchesDelays: () => true,
      };
      const host = openMember({ extension: { entries } });
      return { host, role, x: await connect(host, 'x'), y: await connect(host, 'y') };
    };

    it('sends an entry only to the proposer, as long as it is mined soon', async () => {
      const { host, x, y } = await withProposer();
      const all = lines(1);
      await post(host, all);
      await expectPushed(x, all);
      accept(host.chain, mineOn(host.chain.tip, all));
      await clock.advance(5_000);
      expect(pushedTo(y)).toEqual([]);
    });

    it('shows the other peers only the first of the entries that the proposer leaves waiting', async () => {
      const { host, y } = await withProposer();
      const all = lines(3);
      await post(host, all);
      await clock.advance(5_000);
      expect(pushedTo(y)).toEqual(['line 0']);
      accept(host.chain, mineOn(host.chain.tip, all.slice(0, 1)));
      await clock.advance(5_000);
      expect(pushedTo(y)).toEqual(['line 0', 'line 1']);
    });

    it('reveals its tip if a block with a held entry does not become final', async () => {
      const { host, y } = await withProposer();
      const all = lines(1);
      await post(host, all);
      accept(host.chain, mineOn(host.chain.tip, all));
      await clock.until('a message arrives', () => y.count('newTransactions') > 0, 1_000);
      expect(y.last('newTransactions')).toMatchObject({ transactions: [], tip: { length: 2 } });
    });

    it('sends a new proposer all that it lacks, in order', async () => {
      const { host, role, x, y } = await withProposer();
      await post(host, large(30));
      await expectPushed(x, large(30));
      expect(pushedTo(y).length).toBeLessThan(2);
      role.proposer = 'y';
      await clock.advance(1_000);
      expect(pushedTo(y)).toEqual(dataOf(large(30)));
    });

    it('sends entries that return from a block before those that were still unsent', async () => {
      const { host, role, y } = await withProposer();
      const all = lines(4);
      const { genesis } = host.chain;
      accept(host.chain, mineOn(genesis, all.slice(0, 2)));
      await post(host, all.slice(2));
      acceptBatch(host.chain, mineChain(genesis, 2).blocks);
      role.proposer = 'y';
      await expectPushed(y, all);
    });
  });

  describe('the receiver', () => {
    const push = (peer: ScriptedPeer, entries: readonly Entry[], tip: BlockNode, startsOver?: true) =>
      peer.session.request(
        { $case: 'newTransactions', value: { ...messageOf(entries, tip), startsOver } },
        'receipt',
        60_000,
      );
    const confirmed = (receipt: Promise<unknown>) => clock.during('the receipt arrives', receipt);

    it('sends the receipt once the entries are in its mempool', async () => {
      const host = openMember();
      const peer = await connect(host, 'x');
      await confirmed(push(peer, lines(2), host.chain.genesis));
      expect(pendingAt(host)).toEqual(dataOf(lines(2)));
    });

    it('withholds the receipt while its mempool is full, and loses nothing', async () => {
      const host = openMember({ limits: { maxTransactions: 10, maxBytes: 1_000_000 } });
      const peer = await connect(host, 'x');
      const all = lines(12);
      const receipt = push(peer, all, host.chain.genesis);
      const waited = clock.advance(5_000).then(() => 'withheld');
      expect(await Promise.race([receipt, waited])).toBe('withheld');
      expect(pendingAt(host)).toEqual(dataOf(all.slice(0, 8)));

      accept(host.chain, mineOn(host.chain.tip, all.slice(0, 8)));
      await confirmed(receipt);
      expect(pendingAt(host)).toEqual(dataOf(all.slice(8)));
      expect(peer.count('getMempool')).toBe(0);
    });

    it("after a gap, takes the entries of the sender's branch, and drops messages until the sender starts over", async () => {
      const host = openMember();
      const { genesis } = host.chain;
      const [mined, first, second] = lines(3) as [Entry, Entry, Entry];
      const block = mineOn(genesis, [mined]);
      const source: Source = { tip: nodeOf(block, genesis), pending: [], blocks: [block] };
      const peer = await connect(host, 'x', handlersOf(source));

      await confirmed(push(peer, [first], source.tip));
      await clock.until('the branch is fetched', () => host.mempool.size > 0);
      await confirmed(push(peer, [second], source.tip));
      expect(pendingAt(host)).toEqual([mined.data]);

      await confirmed(push(peer, [first], source.tip, true));
      await confirmed(push(peer, [second], source.tip));
      expect(pendingAt(host)).toEqual(dataOf([mined, first, second]));
      expect(peer.count('getMempool')).toBe(1);
    });

    it('repeats GetMempool while entries are returning to the mempool of the sender', async () => {
      const host = openMember();
      const { genesis } = host.chain;
      const source: Source = { tip: genesis, pending: [], isReturning: true };
      const peer = await connect(host, 'x', handlersOf(source));
      await confirmed(push(peer, lines(1), nodeOf(mineOn(genesis, ['abandoned']), genesis)));
      await clock.until('a second request', () => peer.count('getMempool') === 2);
      source.isReturning = false;
      await clock.advance(5_000);
      expect(peer.count('getMempool')).toBe(3);
      await confirmed(push(peer, lines(1), genesis, true));
      expect(pendingAt(host)).toEqual(dataOf(lines(1)));
    });

    it('repeats GetMempool if it gets no response', async () => {
      const host = openMember();
      const { genesis } = host.chain;
      const peer = await connect(host, 'x', { getMempool: () => undefined });
      await confirmed(push(peer, lines(1), nodeOf(mineOn(genesis, ['unknown']), genesis)));
      await clock.until('a second request', () => peer.count('getMempool') === 2);
      expect(pendingAt(host)).toEqual([]);
    });
  });
});
