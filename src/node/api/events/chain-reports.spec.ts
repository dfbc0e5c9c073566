import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  nodeOf,
  openChain,
  type TestChain,
} from '../../../../test/support/chain-builders.js';
import { coinParams, earn, paymentOf } from '../../../../test/support/coins.js';
import { postAll } from '../../../../test/support/post-all.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { EventHub } from '../../base/common/event-hub.js';
import type { MembersEventMap } from '../../../log/node/members/members.events.js';
import { ForkQueries } from '../../core/chain/rest/fork-queries.js';
import { ChainReports } from './chain-reports.js';
import type { EmittedEvent } from './event-feed.js';
import { feedEventSchema, type EntryEvent, type TipEvent } from './event-schemas.js';

let clock: VirtualClock;
let node: TestChain;
let reports: ChainReports;
let emitted: EmittedEvent[];
let isCatchingUp: boolean;
let members: EventHub<MembersEventMap>;

beforeEach(() => start());

function start(options: Pick<NonNullable<Parameters<typeof openChain>[0]>, 'params'> = {}): void {
  clock = new VirtualClock();
  node = openChain({ clock, ...options, limits: { maxTransactions: 20_000, maxBytes: 20_000_000 } });
  [emitted, isCatchingUp] = [[], false];
  const { chain, mempool } = node;
  members = new EventHub<MembersEventMap>((error) => {
    throw error;
  });
  reports = new ChainReports({
    chain,
    mempool,
    members: { events: members },
    forks: new ForkQueries(chain),
    isCatchingUp: () => isCatchingUp,
    emit: (event) => {
      feedEventSchema.parse({ ...event, atMs: 0 });
      emitted.push(event);
    },
  });
}

afterEach(() => node.close());

/** Returns a short summary of each event emitted since the last call. */
function summaries(): string[] {
  return emitted.splice(0).map((event) => {
    if (event.type === 'block') return `block ${event.block.height} ${event.block.status}`;
    if (event.type === 'tip') return `tip ${event.tip.height}`;
    if (event.type === 'entry') return `${event.count} ${event.state}`;
    return event.type;
  });
}

function only<T extends EmittedEvent['type']>(type: T): Extract<EmittedEvent, { type: T }>[] {
  return emitted.filter((event): event is Extract<EmittedEvent, { type: T }> => event.type === type);
}

async function post(data: string | string[]): Promise<string[]> {
  const submitted = postAll(node.mempool, [data].flat());
  await clock.advance(0);
  return (await submitted).map(({ id }) => id);
}

describe('ChainReports', () => {
  it('emits the block, then the tip, then the confirmed entries', async () => {
    const [id] = await post('hello');
    expect(summaries()).toEqual(['1 pending']);
    const block = mineOn(node.chain.genesis, [node.mempool.get(id!)!]);
    accept(node.chain, block);
    expect(only('block')).toEqual([
      {
        type: 'block',
        block: {
          height: 1,
          hash: block.hash,
          previousHash: node.chain.genesis.hash,
          status: 'active',
          miner: 'miner',
          entries: 1,
          receivedMs: clock.nowMs(),
          chainWork: expect.stringMatching(/^0{63}2$/),
        },
      },
    ]);
    expect(only('entry')).toEqual([
      {
        type: 'entry',
        state: 'confirmed',
        count: 1,
        ids: [id],
        block: { height: 1, hash: block.hash },
        from: null,
      },
    ]);
    expect(summaries()).toEqual(['block 1 active', 'tip 1', '1 confirmed']);
  });

  it('emits the final event after the tip event, even if the votes arrived before the block', () => {
    const unsubscribe = node.chain.events.on('committed', ({ tip }) => members.emit('final', tip));
    accept(node.chain, mineOn(node.chain.tip, ['hello']));
    expect(summaries()).toEqual(['block 1 active', 'tip 1', '1 confirmed', 'final']);
    unsubscribe();
    accept(node.chain, mineOn(node.chain.tip));
    members.emit('final', node.chain.tip);
    members.emit('alarm', 'bolt lies');
    expect(only('final')).toEqual([{ type: 'final', block: { height: 2, hash: node.chain.tip.hash } }]);
    expect(summaries()).toEqual(['block 2 active', 'tip 2', 'final', 'alarm']);
  });

  it('names the peer that sent the entries', async () => {
    const accepted = node.mempool.acceptFromPeer([entry('x')], 'node-7');
    await clock.advance(100);
    await accepted;
    expect(only('entry')).toMatchObject([{ state: 'pending', from: 'node-7', block: null }]);
  });

  it('reports the depth, fork point and returned entries of a reorganisation, and the entries that the new branch confirms', async () => {
    const { genesis } = node.chain;
    const [kept] = await post('only on the old branch');
    const both = entry('on both branches');
    accept(node.chain, mineOn(genesis, [node.mempool.get(kept!)!, both]));
    const side = mineOn(genesis, [both, 'new']);
    emitted.splice(0);
    accept(node.chain, side);
    expect(summaries()).toEqual(['block 1 side']);
    const previous = node.chain.tip;
    const winner = mineOn(nodeOf(side, genesis));
    accept(node.chain, winner);
    expect(only('tip')).toMatchObject([
      {
        tip: { height: 2, hash: winner.hash },
        previous: { height: 1, hash: previous.hash },
        connected: 2,
        reorg: { depth: 1, fork: { height: 0, hash: genesis.hash }, returned: 1 },
        afterSync: false,
      },
    ]);
    expect(only('entry').at(-1)).toMatchObject({ state: 'returned', ids: [kept] });
    expect(only('entry')[0]).toMatchObject({ state: 'confirmed', count: 2, block: { height: 1, hash: side.hash } });
    expect(summaries()).toEqual(['block 2 active', 'tip 2', '2 confirmed', '1 returned']);
  });

  it('counts the payments that return, but not the loser of a double spend', () => {
    node.close();
    start({ params: coinParams });
    const { chain } = node;
    const rewards = earn(chain, 'alice', 5);
    const [first, second] = [rewards.slice(0, 1), rewards.slice(1, 2)];
    const fork = chain.tip;
    accept(chain, mineOn(fork, [paymentOf(['alice', 'shop', 5], first), paymentOf(['alice', 'bob', 5], second)]));
    const winner = paymentOf(['alice', 'eve', 5], first);
    acceptBatch(chain, mineChain(fork, 2, (index) => (index === 0 ? [winner] : [])).blocks);
    expect(only('tip').at(-1)).toMatchObject({ reorg: { returned: 0, returnedPayments: 1 } });
  });

  it('reports null as the number of returned entries while the mempool is still being reconciled', async () => {
    const { genesis } = node.chain;
    const ids = await post(Array.from({ length: 2_500 }, (_, i) => `entry ${i}`));
    accept(
      node.chain,
      mineOn(
        genesis,
        ids.map((id) => node.mempool.get(id)!),
      ),
    );
    await clock.advance(1_000);
    emitted.splice(0);
    acceptBatch(node.chain, mineChain(genesis, 2).blocks);
    expect(only('tip')).toMatchObject([{ reorg: { depth: 1, returned: null } }]);
    await clock.advance(1_000);
    const returned = only('entry').filter(({ state }) => state === 'returned');
    expect(returned.reduce((sum, { count }) => sum + count, 0)).toBe(2_500);
  });

  it('combines many entries into a few events', async () => {
    const ids = await post(Array.from({ length: 5_000 }, (_, i) => `entry ${i}`));
    const pending = only('entry');
    expect(pending.reduce((sum, { count }) => sum + count, 0)).toBe(5_000);
    expect(pending.length).toBeLessThanOrEqual(10);
    emitted.splice(0);
    accept(
      node.chain,
      mineOn(
        node.chain.genesis,
        ids.map((id) => node.mempool.get(id)!),
      ),
    );
    await clock.advance(1_000);
    expect(summaries()).toEqual(['block 1 active', 'tip 1', '5000 confirmed']);
  });

  it('reports an orphan, and reports it again as active when its parent arrives', () => {
    const [parent, child] = mineChain(node.chain.genesis, 2).blocks;
    accept(node.chain, child!);
    expect(only('block')).toMatchObject([
      { block: { height: 2, hash: child!.hash, previousHash: parent!.hash, status: 'orphan', chainWork: null } },
    ]);
    expect(summaries()).toEqual(['block 2 orphan']);
    accept(node.chain, child!);
    expect(summaries()).toEqual([]);
    accept(node.chain, parent!);
    expect(summaries()).toEqual(['block 1 active', 'block 2 active', 'tip 2']);
  });

  it('emits no block events during a long sync, and one tip event at its end', () => {
    const { genesis } = node.chain;
    const old = mineChain(genesis, 3);
    acceptBatch(node.chain, old.blocks);
    emitted.splice(0);
    isCatchingUp = true;
    const { blocks } = mineChain(old.nodes[1]!, 300);
    acceptBatch(node.chain, blocks.slice(0, 200));
    acceptBatch(node.chain, blocks.slice(200));
    expect(summaries()).toEqual([]);
    isCatchingUp = false;
    reports.syncEnded();
    const fork = { height: 2, hash: old.nodes[1]!.hash };
    expect(only('tip')).toMatchObject([
      { tip: { height: 302 }, connected: 300, reorg: { depth: 1, fork }, afterSync: true },
    ] satisfies object[] as TipEvent[]);
    expect(summaries()).toEqual(['tip 302']);
    reports.syncEnded();
    accept(node.chain, mineOn(node.chain.tip));
    expect(summaries()).toEqual(['block 303 active', 'tip 303']);
  });

  it('reports the result of a sync without walking the synced blocks', () => {
    isCatchingUp = true;
    acceptBatch(node.chain, mineChain(node.chain.genesis, 20).blocks);
    const parent = vi.spyOn(node.chain.tip, 'parent', 'get');
    isCatchingUp = false;
    reports.syncEnded();
    expect(only('tip')).toMatchObject([{ connected: 20, reorg: null }]);
    expect(parent).not.toHaveBeenCalled();
  });

  it('reports a tip only once if it arrives between the last synced block and the end of the sync', () => {
    isCatchingUp = true;
    acceptBatch(node.chain, mineChain(node.chain.genesis, 20).blocks);
    isCatchingUp = false;
    accept(node.chain, mineOn(node.chain.tip, ['x']));
    reports.syncEnded();
    const tips = only('tip').map(({ tip, previous, connected }) => [previous.height, tip.height, connected]);
    expect(tips).toEqual([[0, 21, 21]]);
  });

  it('emits nothing after stop()', async () => {
    reports.stop();
    await post('x');
    accept(node.chain, mineOn(node.chain.genesis));
    expect(emitted).toEqual([]);
  });

  it('lists at most 100 ids in an event', async () => {
    await post(Array.from({ length: 300 }, (_, i) => `entry ${i}`));
    const [event] = only('entry') as EntryEvent[];
    expect([event?.count, event?.ids.length]).toEqual([300, 100]);
  });
});
