import { Registry } from 'prom-client';
import { describe, expect, it } from 'vitest';
import { entry, silentLog } from '../../../../test/support/chain-builders.js';
import { entryText } from '../../../../test/support/entry-text.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { Faults } from '../../base/common/faults.js';
import { Capacity } from './intake/capacity.js';
import { MempoolEvents } from './mempool.events.js';
import { MiningOrder } from './order/mining-order.js';
import { Pool, type PoolEntry } from './pool.js';

function entriesOf(...data: string[]): PoolEntry[] {
  return data.map((item, sequence) => {
    return { transaction: entry(item), isAcknowledged: item.startsWith('posted'), sequence };
  });
}

function open(clock = new VirtualClock()): { pool: Pool; order: MiningOrder; events: MempoolEvents } {
  const events = new MempoolEvents(new Faults(silentLog, new Registry()));
  const order = new MiningOrder(clock, events);
  return { pool: new Pool(clock, order), order, events };
}

function dataOf(pool: Pool): string[] {
  return pool.list(0, 1_000).map(entryText);
}

describe('Pool', () => {
  it('keeps the order of arrival, counts bytes and acknowledged entries', () => {
    const { pool, order } = open();
    const entries = entriesOf('a', 'posted b', 'c');
    for (const item of entries) pool.append(item);
    expect(dataOf(pool)).toEqual(['a', 'posted b', 'c']);
    order.share();
    expect([...order.queuedIds()]).toEqual(entries.map(({ transaction }) => transaction.id));
    expect(pool.bytes).toBe(entries.reduce((sum, { transaction }) => sum + transaction.bytes.length, 0));
    expect(pool.acknowledged.transactions).toBe(1);
    for (const { transaction } of entries) expect(pool.delete(transaction.id)).toBe(true);
    expect(pool.delete(entries[0]!.transaction.id)).toBe(false);
    expect([pool.size, pool.bytes, pool.acknowledged.transactions]).toEqual([0, 0, 0]);
  });

  it('puts returned entries before the rest, keeping their order', () => {
    const { pool } = open();
    for (const item of entriesOf('c', 'd')) pool.append(item);
    pool.prepend(entriesOf('a', 'b'));
    pool.prepend([]);
    expect(dataOf(pool)).toEqual(['a', 'b', 'c', 'd']);
    expect(pool.size).toBe(4);
  });

  it('reports since when its first entry has been pending', async () => {
    const clock = new VirtualClock();
    const { pool, order } = open(clock);
    const [first, second] = entriesOf('a', 'b');
    const startMs = clock.monotonicMs();
    expect(order.pendingSinceMs).toBe(Infinity);
    pool.append(first!);
    await clock.advance(10);
    pool.append(second!);
    pool.acknowledge(first!.transaction.id);
    expect(order.pendingSinceMs).toBe(startMs);
    pool.delete(first!.transaction.id);
    expect(order.pendingSinceMs).toBe(startMs + 10);
    await clock.advance(10);
    pool.prepend([first!]);
    expect(order.pendingSinceMs).toBe(startMs + 20);
  });

  it('lists entries in pages', () => {
    const { pool } = open();
    for (const item of entriesOf('a', 'b', 'c', 'd')) pool.append(item);
    expect(pool.list(1, 2).map(entryText)).toEqual(['b', 'c']);
    expect(pool.list(3, 5).map(entryText)).toEqual(['d']);
    expect(pool.list(4, 5)).toEqual([]);
    expect(pool.list(0, 0)).toEqual([]);
  });

  it('selects entries in order, up to the first one that does not fit', () => {
    const { pool } = open();
    const [small, large, other] = entriesOf('small', 'x'.repeat(500), 'other');
    for (const item of [small!, large!, other!]) pool.append(item);
    const capacity = small!.transaction.bytes.length + other!.transaction.bytes.length;
    expect(pool.select(capacity, 10)).toEqual([small!.transaction]);
    expect(pool.select(capacity, 10, (item) => entryText(item).length < 500)).toEqual([
      small!.transaction,
      other!.transaction,
    ]);
    expect(pool.select(pool.bytes, 10)).toHaveLength(3);
    expect(pool.select(0, 10)).toEqual([]);
    expect(pool.select(pool.bytes, 2)).toEqual([small!.transaction, large!.transaction]);
    expect(pool.select(pool.bytes, 10, (item) => entryText(item) !== 'small')).toHaveLength(2);
  });
});

describe('a Pool with a window', () => {
  function poolOf(...data: string[]) {
    const clock = new VirtualClock();
    const { pool, order, events } = open(clock);
    const entries = entriesOf(...data);
    for (const item of entries) pool.append(item);
    order.share();
    let windowBytes = 0;
    order.useWindow(() => windowBytes);
    windowBytes = 2 * entries[0]!.transaction.bytes.length;
    const queued: string[] = [];
    events.on('queued', (event) => queued.push(...event.entries.map(entryText)));
    const release = (atOnce?: string[]) => {
      order.share(atOnce);
      return queued.splice(0);
    };
    return { clock, pool, order, entries, release, ids: entries.map(({ transaction }) => transaction.id) };
  }

  it('moves the window as entries leave, and counts returned entries towards it', () => {
    const { pool, order, entries, ids, release } = poolOf('a', 'b', 'c', 'd');
    expect([release(), release(), order.backlogSize]).toEqual([['a', 'b'], [], 2]);
    pool.delete(ids[0]!);
    expect(release()).toEqual(['c']);
    pool.prepend([entries[0]!]);
    pool.delete(ids[0]!);
    expect(release()).toEqual([]);
  });

  it('lets other entries pass the backlog without using the window', () => {
    const { pool, ids, release } = poolOf('a', 'b', 'c', 'd');
    expect(release([ids[3]!, ids[3]!])).toEqual(['d', 'a', 'b']);
    expect(dataOf(pool)).toEqual(['d', 'a', 'b', 'c']);
  });

  it("counts the time in the backlog for an entry's age, but not for its wait in the queue", async () => {
    const { clock, pool, order, release } = poolOf('a');
    await clock.advance(500);
    release();
    expect([pool.oldestAgeMs, order.pendingSinceMs]).toEqual([500, clock.monotonicMs()]);
  });
});

describe.each(['transactions', 'bytes'] as const)('a Capacity of 100 %s', (unit) => {
  const usage = (amount: number) => ({ transactions: Math.sign(amount), bytes: 0, [unit]: amount });

  it.each([
    { hasExtraShare: false, posted: 30, gossiped: 10, room: { post: 60, peer: 40 } },
    { hasExtraShare: true, posted: 30, gossiped: 10, room: { post: 70, peer: 10 } },
    { hasExtraShare: true, posted: 100, gossiped: 1, room: { post: 0, peer: 19 } },
  ])('has room for $room with $posted posted, $gossiped gossiped, extra share: $hasExtraShare', (given) => {
    const used = { post: usage(given.posted), peer: usage(given.gossiped) };
    const capacity = new Capacity(used, { maxTransactions: 100, maxBytes: 100 }, given.hasExtraShare);
    for (const source of ['post', 'peer'] as const) {
      expect([0, 1].map((more) => capacity.fits(source, usage(given.room[source] + more)))).toEqual([true, false]);
    }
  });
});
