import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
} from '../../../../../test/support/chain-builders.js';
import { coinParams, earn, outputsFor, paymentOf, rawPayment, walletOf } from '../../../../../test/support/coins.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import { hash256 } from '../../../../consensus/hash.js';
import { backUp } from '../../../base/storage/backup/backup.js';
import { restore } from '../../../base/storage/backup/restore.js';
import { tableNames } from '../../../base/storage/table-schema.js';
import { reindex } from '../../../maintenance/reindex.js';
import { MAX_PENDING_WEIGHT } from '../../coins/pending-payments.js';
import { MAX_STORED_DROPS } from './drop.store.js';

interface Rig extends TestChain {
  readonly post: (payment: Payment) => Promise<unknown>;
  readonly settle: () => Promise<void>;
  readonly clock: VirtualClock;
}

function open(dataDir = ':memory:'): Rig {
  const clock = new VirtualClock();
  const node = openChain({ clock, dataDir, params: coinParams });
  onTestFinished(() => void (node.database.open && node.close()));
  return {
    ...node,
    clock,
    post: (payment) => clock.during('the post', node.mempool.postPayment(payment)),
    settle: () => clock.until('the mempool is reconciled', () => !node.mempool.isReconciling),
  };
}

/** Posts a payment to the shop, and accepts a block with its rival. The sweep has yet to run. */
async function doubleSpend({ chain, post }: Rig): Promise<{ lost: Payment; rival: Payment }> {
  const reward = earn(chain, 'alice', 4).slice(0, 1);
  const [lost, rival] = [paymentOf(['alice', 'shop', 500], reward), paymentOf(['alice', 'eve', 500], reward)];
  await post(lost);
  accept(chain, mineOn(chain.tip, [rival]));
  return { lost, rival };
}

function storedFor({ mempool }: Rig, name: string): Hash[] {
  const ids: Hash[] = [];
  const before = (sequence: number) => mempool.drops.lastOf(walletOf(name).key, sequence);
  for (let drop = before(Number.MAX_SAFE_INTEGER); drop !== undefined; drop = before(drop.sequence)) ids.push(drop.id);
  return ids;
}

it('keeps a drop through a restart, a backup, a restore and a reindex', async () => {
  const [dataDir, restored] = [temporaryDirectory(), temporaryDirectory()];
  const node = open(dataDir);
  const { lost, rival } = await doubleSpend(node);
  await node.settle();
  const file = join(temporaryDirectory(), 'backup.db');
  await backUp({ dataDir, file });
  node.close();
  await restore({ file, dataDir: restored, params: coinParams });
  expect(await reindex({ dataDir: restored, params: coinParams })).toMatchObject({ lostRows: [], unknown: [] });
  for (const after of [open(dataDir), open(restored)]) {
    expect(after.mempool.drops.find(lost.id)).toMatchObject({ payment: lost, conflictsWith: rival.id });
    expect(['alice', 'shop', 'eve'].map((name) => storedFor(after, name))).toEqual([[lost.id], [lost.id], []]);
  }
});

it('adds its tables to a database with coins that lacks them, and to no other', async () => {
  const tables = ['dropped_wallets', 'dropped_payments', 'posted_payments'];
  const plain = openChain();
  onTestFinished(() => plain.close());
  expect(tableNames(plain.database).filter((name) => tables.includes(name))).toEqual([]);

  const dataDir = temporaryDirectory();
  const before = open(dataDir);
  for (const table of tables) before.database.exec(`DROP TABLE ${table}`);
  before.close();
  const node = open(dataDir);
  const { lost } = await doubleSpend(node);
  await node.settle();
  expect(storedFor(node, 'shop')).toEqual([lost.id]);
});

it('stores nothing for a refused post, which would push out the ids of accepted ones for free', async () => {
  const node = open();
  const reward = earn(node.chain, 'alice', 4).slice(0, 1);
  expect(await node.post(paymentOf(['alice', 'shop', 500], reward))).toBe('accepted');
  expect(await node.post(paymentOf(['alice', 'eve', 500], reward))).toMatchObject({ code: 'txn-mempool-conflict' });
  expect(node.database.prepare('SELECT count(*) FROM posted_payments').pluck().get()).toBe(1);
});

it('stores the drop after a crash between the block and the sweep', async () => {
  const dataDir = temporaryDirectory();
  const node = open(dataDir);
  const { lost } = await doubleSpend(node);
  expect(storedFor(node, 'shop')).toEqual([]);
  node.database.close();
  const after = open(dataDir);
  await after.settle();
  expect(after.mempool.drops.find(lost.id)?.sentence).toContain('may still be mined if its branch wins');
});

it('leaves a payment in the mempool until its drop is stored', async () => {
  const node = open();
  const faults: Error[] = [];
  node.faults.on((fault) => void faults.push(fault));
  vi.spyOn(node.mempool.drops, 'save').mockImplementationOnce(() => {
    throw new Error('disk error');
  });
  const { lost } = await doubleSpend(node);
  await node.clock.until('the sweep fails', () => faults.length > 0);
  expect(node.database.prepare('SELECT count(*) FROM mempool').pluck().get()).toBe(1);
  await node.settle();
  expect([node.mempool.size, storedFor(node, 'shop')]).toEqual([0, [lost.id]]);
});

it("bounds the drops, and keeps a client's although it was mined before a restart", async () => {
  // The lightest payment has one input and one output.
  expect(MAX_STORED_DROPS).toBeGreaterThan(MAX_PENDING_WEIGHT / 2);
  const dataDir = temporaryDirectory();
  const before = open(dataDir);
  const own = paymentOf(['alice', 'shop', 500], earn(before.chain, 'alice', 4).slice(0, 1));
  const foreign = paymentOf(['shop', 'bob', 100], outputsFor('shop', own));
  await before.post(own);
  accept(before.chain, mineOn(before.chain.tip, [own, foreign]));
  before.close();

  const node = open(dataDir);
  acceptBatch(node.chain, mineChain(node.chain.genesis, 6).blocks);
  await node.settle();
  expect(storedFor(node, 'shop')).toEqual([foreign.id, own.id]);

  // The store checks no signature, so one payment with different ids will do.
  const model = rawPayment(['eve', 'eve'], [{ id: own.id, index: 0 }], [1]);
  const flood = Array.from({ length: MAX_STORED_DROPS + 1 }, (_, n) => ({
    ...model,
    id: hash256(Buffer.from(`${n}`)),
  }));
  node.database.transaction(() => node.mempool.drops.save(flood))();
  expect(storedFor(node, 'shop')).toEqual([own.id]);
  expect(storedFor(node, 'eve')).toHaveLength(MAX_STORED_DROPS);
  expect(node.database.prepare('SELECT count(*) FROM dropped_wallets').pluck().get()).toBe(MAX_STORED_DROPS + 2);
  expect(node.mempool.drops.find(foreign.id), 'its side block still has it').toBeDefined();
});
