import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  entry,
  mineOn,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../test/support/chain-builders.js';
import { entryText } from '../../../../test/support/entry-text.js';
import { watchSyncs } from '../../../../test/support/commit-syncs.js';
import { rawData } from '../../../../test/support/consensus.js';
import { postAll } from '../../../../test/support/post-all.js';
import { signedEntry } from '../../../../test/support/signing.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { createCoinbase } from '../../../consensus/coinbase.js';
import type { Entry } from '../../../consensus/transaction.js';
import { MempoolFullError } from './mempool.events.js';
import { type MempoolService } from './mempool.service.js';

let clock: VirtualClock;

beforeEach(() => {
  clock = new VirtualClock();
});

function open(options: TestChainOptions = {}): TestChain {
  const node = openChain({ clock, ...options });
  onTestFinished(() => node.close());
  return node;
}

/** Runs the pending grouped commit and returns the result of each promise. */
async function runCommit<T>(promises: readonly Promise<T>[]): Promise<PromiseSettledResult<T>[]> {
  const all = Promise.allSettled(promises);
  await clock.advance(0);
  return all;
}

async function post(mempool: MempoolService, ...data: string[]): Promise<Entry[]> {
  const results = await runCommit(data.map((item) => mempool.submit(item)));
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}

async function gossip(mempool: MempoolService, ...transactions: Parameters<MempoolService['acceptFromPeer']>[0]) {
  const [result] = await runCommit([mempool.acceptFromPeer(transactions, 'peer-1')]);
  if (result!.status === 'rejected') throw result!.reason;
  return result!.value.map(({ result: verdict }) => verdict);
}

function dataOf(mempool: MempoolService): string[] {
  return mempool.list(0, 10_000).map(entryText);
}

describe('submit', () => {
  it('stores nothing from a list if the caller aborts while its entries are looked up', async () => {
    const { mempool } = open();
    const caller = new AbortController();
    const data = Array.from({ length: 300 }, (_, n) => `entry ${n}`);
    const submitted = postAll(mempool, data, { salt: Buffer.alloc(16), timestampMs: 1 }, caller.signal);
    caller.abort(new Error('left'));
    expect(await runCommit([submitted])).toMatchObject([{ status: 'rejected', reason: { message: 'left' } }]);
    expect(mempool.size).toBe(0);
  });

  it('creates entries in order of arrival, and resolves once they are durable', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, dataDir });
    const transactions = await post(first.mempool, 'a', 'b', 'a');
    expect(new Set(transactions.map(({ id }) => id)).size).toBe(3);
    expect((await first.mempool.select(1_000_000, 1_000)).entries).toEqual(transactions);
    expect(first.mempool.get(transactions[1]!.id)).toBe(transactions[1]);
    expect(first.mempool.has(transactions[1]!.id)).toBe(true);
    first.close();
    const { mempool } = open({ dataDir });
    expect(mempool.list(0, 10)).toEqual(transactions);
    expect(mempool.bytes).toBe(transactions.reduce((sum, { bytes }) => sum + bytes.length, 0));
  });

  it('syncs posted entries to disk, but not entries from peers', async () => {
    const { mempool, database } = open();
    const syncs = watchSyncs(database, 'mempool');
    await post(mempool, 'posted');
    await gossip(mempool, entry('sent'));
    expect(syncs()).toEqual([true, false]);
  });

  it('does not add the entry before the commit', async () => {
    const { mempool } = open();
    const promise = mempool.submit('a');
    expect(mempool.size).toBe(0);
    await clock.advance(0);
    await promise;
    expect(mempool.size).toBe(1);
  });

  it('groups all submissions of one event-loop iteration into one commit', async () => {
    const { mempool, registry } = open();
    const emitted: number[] = [];
    mempool.events.on('added', ({ transactions }) => emitted.push(transactions.length));
    await post(mempool, ...Array.from({ length: 100 }, (_, index) => `entry ${index}`));
    expect(emitted).toEqual([100]);
    expect(await registry.metrics()).toContain('minichain_mempool_commit_transactions_count 1\n');
    expect(await registry.metrics()).toContain('minichain_mempool_commit_duration_seconds_count 1\n');
  });

  it.each([
    ['', 'bad-txn-data-empty'],
    ['x'.repeat(16_385), 'bad-txn-data-length'],
    ['ü'.repeat(8_193), 'bad-txn-data-length'],
    ['lone \ud800 surrogate', 'bad-txn-data-encoding'],
  ])('rejects %j with its code', async (data, code) => {
    const { mempool } = open();
    const [result] = await runCommit([mempool.submit(data)]);
    expect(result).toMatchObject({ status: 'rejected', reason: { name: 'RuleError', code } });
    expect(mempool.size).toBe(0);
  });

  it('accepts the maximum length, and every length around the forbidden 64 bytes', async () => {
    const { mempool } = open();
    const data = ['x'.repeat(16_384), '\u0000', ...Array.from({ length: 60 }, (_, index) => 'y'.repeat(index + 1))];
    await post(mempool, ...data);
    expect(dataOf(mempool)).toEqual(data);
  });

  it('rejects all submissions of a failed commit, keeps none of them, and recovers afterwards', async () => {
    const node = open({ dataDir: temporaryDirectory(), limits: { maxTransactions: 1_000, maxBytes: 10_000_000 } });
    const { mempool, database } = node;
    await post(mempool, 'before');
    const faults: Error[] = [];
    node.faults.on((error) => faults.push(error));
    database.pragma(`max_page_count = ${(database.pragma('page_count', { simple: true }) as number) + 5}`);
    const results = await runCommit(Array.from({ length: 20 }, () => mempool.submit('z'.repeat(10_000))));
    for (const result of results) expect(result).toMatchObject({ status: 'rejected', reason: { code: 'SQLITE_FULL' } });
    expect(faults).toHaveLength(1);
    expect(dataOf(mempool)).toEqual(['before']);
    expect(database.prepare('SELECT count(*) FROM mempool').pluck().get()).toBe(1);
    database.pragma('max_page_count = 1000000');
    await post(mempool, 'after');
    expect(dataOf(mempool)).toEqual(['before', 'after']);
  });

  it('commits queued submissions when the node shuts down', async () => {
    const { mempool } = open();
    const promise = mempool.submit('a');
    mempool.stop();
    await promise;
    expect(mempool.size).toBe(1);
  });
});

describe('the limits', () => {
  it('reject posts with a retry delay, and evict nothing', async () => {
    const { mempool } = open({ limits: { maxTransactions: 2, maxBytes: 1_000_000 } });
    const results = await runCommit(['a', 'b', 'c'].map((data) => mempool.submit(data)));
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
    const { reason } = results[2] as PromiseRejectedResult;
    expect(reason).toBeInstanceOf(MempoolFullError);
    expect((reason as MempoolFullError).retryAfterSeconds).toBeGreaterThan(0);
    expect(dataOf(mempool)).toEqual(['a', 'b']);
  });

  it('count bytes too, and a smaller entry may still fit', async () => {
    const { mempool } = open({ limits: { maxTransactions: 100, maxBytes: 300 } });
    const results = await runCommit(['x'.repeat(200), 'y'.repeat(200), 'z'].map((data) => mempool.submit(data)));
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect(mempool.bytes).toBeLessThanOrEqual(300);
  });

  it('never let gossip evict an entry', async () => {
    const { mempool } = open({ limits: { maxTransactions: 2, maxBytes: 1_000_000 } });
    await post(mempool, 'posted');
    expect(await gossip(mempool, entry('x'), entry('y'))).toEqual(['accepted', 'full']);
    expect(dataOf(mempool)).toEqual(['posted', 'x']);
  });

  it('reserve a share for posts that a flood of gossip cannot use', async () => {
    const { mempool, registry } = open({ limits: { maxTransactions: 50, maxBytes: 1_000_000 } });
    const results = await gossip(mempool, ...Array.from({ length: 100 }, (_, index) => entry(`flood ${index}`)));
    expect(results.filter((result) => result === 'accepted')).toHaveLength(40);
    const posts = await runCommit(Array.from({ length: 11 }, (_, index) => mempool.submit(`post ${index}`)));
    expect(posts.map(({ status }) => status)).toEqual([...Array<string>(10).fill('fulfilled'), 'rejected']);
    expect(await gossip(mempool, entry('more'))).toEqual(['full']);
    const text = await registry.metrics();
    expect(text).toContain('minichain_mempool_refused_total{reason="full-for-gossip"} 61\n');
    expect(text).toContain('minichain_mempool_refused_total{reason="full"} 1\n');
  });

  it('reserve a share of the bytes for posts, too', async () => {
    const { mempool } = open({ limits: { maxTransactions: 1_000, maxBytes: 10_000 } });
    const big = (): Entry => entry('x'.repeat(1_000));
    const results = await gossip(mempool, ...Array.from({ length: 12 }, big));
    expect(results.filter((result) => result === 'accepted')).toHaveLength(7);
    await post(mempool, 'y'.repeat(1_000));
  });

  it('allow new entries once a block has mined the old ones', async () => {
    const { mempool, chain } = open({ limits: { maxTransactions: 1, maxBytes: 1_000_000 } });
    const [transaction] = await post(mempool, 'a');
    accept(chain, mineOn(chain.tip, [transaction!]));
    await post(mempool, 'b');
    expect(dataOf(mempool)).toEqual(['b']);
  });
});

describe('acceptFromPeer', () => {
  it('returns a separate result for each transaction', async () => {
    const { mempool, chain } = open();
    const [waiting] = await post(mempool, 'waiting');
    const mined = entry('mined');
    accept(chain, mineOn(chain.tip, [mined]));
    const fresh = entry('fresh');
    const results = await gossip(
      mempool,
      fresh,
      waiting!,
      mined,
      createCoinbase(1, 1n, 'm'),
      rawData(33, 'salt too long'),
      rawData(0, 'x'.repeat(64 - 11)),
      fresh,
    );
    expect(results).toEqual([
      'accepted',
      'duplicate',
      'duplicate',
      'bad-txn-kind',
      'bad-txn-salt',
      'bad-txn-64-bytes',
      'accepted',
    ]);
    expect(dataOf(mempool)).toEqual(['waiting', 'fresh']);
  });

  it('verifies a signature once if two peers send it before the commit', async () => {
    const { chain, mempool } = open();
    const shared = signedEntry('shared', chain.genesis.hash);
    const isKnown = vi.spyOn(chain.signatures, 'has');
    await runCommit([mempool.acceptFromPeer([shared], 'peer-1'), mempool.acceptFromPeer([shared], 'peer-2')]);
    expect(isKnown.mock.results.map(({ value }) => value)).toEqual([false, true]);
  });

  it('accepts an entry once if two peers send it together, and reports which peer was first', async () => {
    const { mempool } = open();
    const [shared, other] = [entry('shared'), entry('other')];
    const emitted: unknown[] = [];
    mempool.events.on('added', ({ transactions, origin }) => emitted.push([origin, transactions.map(entryText)]));
    await runCommit([
      mempool.acceptFromPeer([shared], 'peer-1'),
      mempool.acceptFromPeer([shared, other], 'peer-2'),
      mempool.submit('posted').then(() => []),
    ]);
    expect(emitted).toEqual([
      ['peer-1', ['shared']],
      ['peer-2', ['other']],
      [undefined, ['posted']],
    ]);
  });

  it('persists entries and keeps them distinct from posted ones', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, dataDir });
    await post(first.mempool, 'posted');
    await gossip(first.mempool, entry('gossiped'));
    first.close();
    const { mempool, registry } = open({ dataDir });
    expect(dataOf(mempool)).toEqual(['posted', 'gossiped']);
    expect(await registry.metrics()).toContain('minichain_mempool_transactions{kind="gossiped"} 1\n');
  });

  it('needs no commit if nothing is valid', async () => {
    const { mempool } = open();
    expect(await mempool.acceptFromPeer([createCoinbase(1, 1n, 'm')], 'peer-1')).toMatchObject([
      { result: 'bad-txn-kind' },
    ]);
    expect(await mempool.acceptFromPeer([], 'peer-1')).toEqual([]);
  });
});

describe('start-up', () => {
  it('drops entries that are already in the chain', async () => {
    const dataDir = temporaryDirectory();
    const first = openChain({ clock, dataDir });
    const [a] = await post(first.mempool, 'a', 'b');
    accept(first.chain, mineOn(first.chain.tip, [a!]));
    const id = Buffer.from(a!.id, 'hex').reverse();
    first.database.prepare('INSERT INTO mempool (id, acknowledged, bytes) VALUES (?, 1, ?)').run(id, a!.bytes);
    first.close();
    const again = open({ dataDir });
    expect(dataOf(again.mempool)).toEqual(['b']);
    expect(again.database.prepare('SELECT count(*) FROM mempool').pluck().get()).toBe(1);
  });

  it.each([`x'07'`, "CAST(replace(bytes, CAST('a' AS BLOB), CAST('b' AS BLOB)) AS BLOB)"])(
    'reports a corrupt entry together with the remedy (%s)',
    async (bytes) => {
      const dataDir = temporaryDirectory();
      const first = openChain({ clock, dataDir });
      await post(first.mempool, 'a');
      first.database.exec(`UPDATE mempool SET bytes = ${bytes}`);
      first.close();
      expect(() => openChain({ clock, dataDir })).toThrow(/is corrupt.*not the one that was stored.*To recover/);
    },
  );
});

it('starts even if a corrupt block may contain pending entries, because only a running node can repair it', async () => {
  const dataDir = temporaryDirectory();
  const first = openChain({ clock, dataDir });
  await post(first.mempool, 'waits');
  const block = mineOn(first.chain.tip, ['mined']);
  accept(first.chain, block);
  first.database.exec('UPDATE blocks SET body = zeroblob(length(body)) WHERE height = 1');
  // Simulate a crash before the block's entries are indexed.
  first.database.close();
  const { chain, mempool } = open({ dataDir });
  expect(dataOf(mempool)).toEqual(['waits']);
  expect(chain.damaged.blocks.size).toBe(1);
  chain.damaged.repair(chain.validator.verify(block));
  expect((await post(mempool, 'more')).map(({ data }) => data)).toEqual(['more']);
});
