import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  openChain,
  type TestChain,
  type TestChainOptions,
} from '../../../../../test/support/chain-builders.js';
import {
  coinParams,
  earn,
  outputsFor,
  paymentOf,
  rawPayment,
  walletOf,
  refusalOf,
} from '../../../../../test/support/coins.js';
import { flippedBit } from '../../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { Hash } from '../../../../consensus/codec.js';
import { MAX_BLOCK_WEIGHT, weightOf, type Unspent } from '../../../../consensus/coins/check-coins.js';
import type { Payment } from '../../../../consensus/coins/payment.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { MAX_PENDING_WEIGHT, type PendingPayments, type Refusal } from '../../coins/pending-payments.js';

interface Rig extends TestChain {
  readonly payments: PendingPayments;
  readonly dropped: Hash[];
  readonly post: (...payments: Payment[]) => Promise<(Refusal | undefined)[]>;
  readonly gossip: (...transactions: Transaction[]) => Promise<string[]>;
  readonly settle: () => Promise<void>;
}

let clock: VirtualClock;

beforeEach(() => {
  clock = new VirtualClock();
});

function open(options: TestChainOptions = {}): Rig {
  const node = openChain({ clock, params: coinParams, ...options });
  const { mempool, database } = node;
  onTestFinished(() => void (database.open && node.close()));
  const dropped: Hash[] = [];
  mempool.events.on('dropped', (ids) => dropped.push(...ids));
  return {
    ...node,
    payments: mempool.payments!,
    dropped,
    post: (...payments) =>
      clock.during('posts', Promise.all(payments.map((item) => mempool.postPayment(item).then(refusalOf)))),
    gossip: async (...transactions) =>
      (await clock.during('gossip', mempool.acceptFromPeer(transactions, 'peer'))).map(({ result }) => result),
    settle: () => clock.until('the mempool is reconciled', () => !mempool.isReconciling),
  };
}

/** Gives alice three mature rewards, and one that needs another block. */
function fund({ chain }: TestChain): Record<'first' | 'second' | 'third' | 'immature', Unspent[]> {
  const [first = [], second = [], third = [], immature = []] = [1, 2, 3, 4].map(() => earn(chain, 'alice', 1));
  earn(chain, 'miner', 1);
  return { first, second, third, immature };
}

/** Each payment spends the first output of the one before it, and has `width` outputs. */
function chainOf(unspent: readonly Unspent[], length: number, width = 1): Payment[] {
  const payments: Payment[] = [];
  for (let inputs = unspent; payments.length < length;) {
    const totalCents = inputs.reduce((sum, { amountCents }) => sum + amountCents, 0);
    const amounts = [totalCents - (width - 1), ...Array.from({ length: width - 1 }, () => 1)];
    const payment = rawPayment(['alice', 'alice'], inputs, amounts);
    payments.push(payment);
    inputs = outputsFor('alice', payment).slice(0, 1);
  }
  return payments;
}

const idsOf = (transactions: readonly Transaction[]): Hash[] => transactions.map(({ id }) => id);

describe('admission', () => {
  it('refuses a conflict, even with a higher fee and in the same commit, and names the rival', async () => {
    const node = open();
    const { first } = fund(node);
    const [seen, richer] = [paymentOf(['alice', 'shop', 500], first), paymentOf(['alice', 'eve', 500, 100], first)];
    const conflict = { code: 'txn-mempool-conflict', conflictsWith: seen.id };
    expect(await node.post(seen, richer)).toMatchObject([undefined, conflict]);
    expect(await node.post(richer)).toMatchObject([conflict]);
    accept(node.chain, mineOn(node.chain.tip, [seen]));
    expect(await node.post(richer)).toMatchObject([{ code: 'bad-txns-inputs-missingorspent', conflictsWith: seen.id }]);
    expect(await node.registry.metrics()).toContain('refused_total{reason="txn-mempool-conflict"} 2');
  });

  it('accepts the same payment again without a change, whether it is pending or mined', async () => {
    const node = open();
    const payment = paymentOf(['alice', 'shop', 500], fund(node).first);
    const added = vi.fn<() => void>();
    node.mempool.events.on('added', added);
    expect(await node.post(payment, payment)).toEqual([undefined, undefined]);
    expect(await node.post(payment)).toEqual([undefined]);
    expect(node.mempool.ids()).toEqual([payment.id]);
    accept(node.chain, mineOn(node.chain.tip, [payment]));
    expect(await node.post(payment)).toEqual([undefined]);
    await node.settle();
    expect([node.mempool.size, node.dropped, added.mock.calls.length]).toEqual([0, [], 1]);
  });

  it('refuses an immature reward, and accepts it one block later', async () => {
    const node = open();
    const payment = paymentOf(['alice', 'shop', 500], fund(node).immature);
    expect(await node.post(payment)).toMatchObject([{ code: 'bad-txns-premature-spend-of-coinbase' }]);
    earn(node.chain, 'miner', 1);
    expect(await node.post(payment)).toEqual([undefined]);
  });

  it("goes on with a peer's transactions after a refused payment", async () => {
    const node = open();
    const { first, immature } = fund(node);
    const [early, valid] = [paymentOf(['alice', 'shop', 1], immature), paymentOf(['alice', 'shop', 1], first)];
    const text = entry('after');
    expect(await node.gossip(early, early, text, valid)).toEqual(['refused', 'refused', 'accepted', 'accepted']);
    expect(node.mempool.ids()).toEqual([text.id, valid.id]);
  });

  it('frees the inputs of a payment whose commit has failed', async () => {
    const node = open();
    const { first } = fund(node);
    vi.spyOn(node.storage, 'write').mockImplementationOnce(() => {
      throw new Error('disk error');
    });
    await expect(node.post(paymentOf(['alice', 'shop', 500], first))).rejects.toThrow('disk error');
    expect(await node.post(paymentOf(['alice', 'eve', 500], first))).toEqual([undefined]);
  });

  it('limits the pending weight, and selects no more than the weight of a block', async () => {
    const node = open();
    const { first, second, third } = fund(node);
    const fitting = chainOf([...first, ...second], MAX_PENDING_WEIGHT / 100, 99);
    // The first payment has two inputs, so the last one exceeds the limit by one.
    const last = fitting.splice(-1);
    await node.post(...fitting);
    await expect(node.post(...last)).rejects.toThrow('room for payments is full (5,901 of 6,000 inputs and outputs)');
    expect(await node.gossip(...last, entry('later'))).toEqual(['no-room', 'accepted']);
    expect(await node.post(paymentOf(['alice', 'shop', 1], third))).toEqual([undefined]);
    const selected = node.payments.select().map(({ payment }) => payment);
    expect(idsOf(selected)).toEqual(idsOf(fitting.slice(0, 19)));
    expect(weightOf(fitting.slice(0, 20))).toBe(MAX_BLOCK_WEIGHT + 1);
  });

  it('keeps a fifth of the room for clients, and measures the room', async () => {
    const node = open();
    const { first, second } = fund(node);
    const flood = chainOf(first, 50, 99);
    const results = await node.gossip(...flood, ...chainOf(second, 1), entry('later'));
    expect(results.slice(47)).toEqual(['accepted', 'no-room', 'no-room', 'no-room', 'accepted']);
    await node.post(...chainOf(second, 12, 99));
    const metrics = await node.registry.metrics();
    for (const line of ['payments 60', 'payments_weight 6000', 'payments_max_weight 6000'])
      expect(metrics).toContain(`minichain_mempool_${line}\n`);
  });

  it('refuses payments in a network without coins, whose metrics have no series for them', async () => {
    const node = openChain({ clock });
    onTestFinished(() => node.close());
    const payment = rawPayment(['alice', 'bob'], [{ id: 'ab'.repeat(32), index: 0 }], [1], node.chain.genesis.hash);
    await expect(node.mempool.postPayment(payment)).rejects.toMatchObject({ code: 'bad-txn-kind' });
    expect(await node.mempool.acceptFromPeer([payment], 'peer')).toMatchObject([{ result: 'bad-txn-kind' }]);
    expect(await node.registry.metrics()).not.toMatch(/="(bad-txns-inputs|bad-cb-amount|txn-mempool|dropped)/);
  });
});

describe('the selection', () => {
  it('has the payments by fee apart from the entries, within the limits of its caller', async () => {
    const node = open();
    const { first, second } = fund(node);
    const [cheap, dear] = [paymentOf(['alice', 'shop', 9, 1], first), paymentOf(['alice', 'shop', 9, 7], second)];
    const [older, younger] = [entry('older'), entry('younger')];
    await node.gossip(older, cheap, dear, younger);
    const select = async (maxTransactions: number): Promise<Hash[][]> => {
      const { payments, entries } = await node.mempool.select(1_000_000, maxTransactions);
      return [payments.map(({ payment }) => payment.id), idsOf(entries)];
    };
    expect(await select(9)).toEqual([idsOf([dear, cheap]), idsOf([older, younger])]);
    expect(await select(3)).toEqual([idsOf([dear, cheap]), [older.id]]);
    expect(await select(1)).toEqual([[dear.id], []]);
  });

  it('leaves out an invalid payment before it is dropped', async () => {
    const node = open();
    const { first } = fund(node);
    await node.post(paymentOf(['alice', 'shop', 500], first));
    accept(node.chain, mineOn(node.chain.tip, [paymentOf(['alice', 'eve', 500], first)]));
    expect([node.mempool.size, node.mempool.isReconciling, node.payments.select()]).toEqual([1, true, []]);
  });
});

it("a wallet's pending outputs include its change, but nothing that is spent", async () => {
  const node = open();
  const { first } = fund(node);
  const [parent, child] = chainOf(first, 2) as [Payment, Payment];
  await node.post(parent, child);
  const { key } = walletOf('alice');
  expect(node.payments.spentBy(key)).toEqual(first);
  expect(node.payments.createdFor(key)).toMatchObject([{ id: child.id }]);
  expect(node.payments.spenderOf({ id: parent.id, index: 0 })).toBe(child.id);
});

describe('a reorganisation', () => {
  it('drops the loser of a double spend and its descendants, returns the others, and says why', async () => {
    const node = open();
    const { chain, mempool, payments } = node;
    const { first, second } = fund(node);
    const fork = chain.tip;
    const [loser, child, grandchild] = chainOf(first, 3) as [Payment, Payment, Payment];
    const [innocent, text] = [paymentOf(['alice', 'bob', 1], second), entry('survives')];
    const winner = paymentOf(['alice', 'eve', 500], first);
    accept(chain, mineOn(fork, [loser, child, innocent, text]));
    await node.post(grandchild);
    acceptBatch(chain, mineChain(fork, 2, (index) => (index === 0 ? [winner] : [])).blocks);
    await node.settle();
    expect(mempool.ids()).toEqual([innocent.id, text.id]);
    expect(node.dropped).toEqual(idsOf([loser, child, grandchild]));
    expect(mempool.drops.find(grandchild.id)?.payment).toEqual(grandchild);
    expect([loser, grandchild].map((payment) => payments.refusalOf(payment))).toMatchObject([
      { code: 'bad-txns-inputs-missingorspent', conflictsWith: winner.id },
      { code: 'bad-txns-inputs-missingorspent', conflictsWith: undefined },
    ]);
    expect(await node.registry.metrics()).toContain('refused_total{reason="dropped"} 3');
  });

  it('drops the spend of a reward that it has undone, and accepts it again when the reward is back', async () => {
    const node = open();
    const { chain } = node;
    const payment = paymentOf(['alice', 'shop', 500], fund(node).first);
    const oldTip = chain.tip;
    await node.post(payment);
    acceptBatch(chain, mineChain(chain.genesis, 6).blocks);
    await node.settle();
    expect([node.mempool.size, node.dropped]).toEqual([0, [payment.id]]);
    acceptBatch(chain, mineChain(oldTip, 2).blocks);
    await node.settle();
    expect(node.payments.refusalOf(payment)).toBeUndefined();
    expect(await node.post(payment)).toEqual([undefined]);
    expect(node.mempool.drops.find(payment.id)).toBeUndefined();
  });

  it('returns a chain of payments that takes several steps, and lets new payments wait meanwhile', async () => {
    const node = open();
    const { chain, mempool } = node;
    const { first } = fund(node);
    const fork = chain.tip;
    const payments = chainOf(first, 1_502);
    const [pending, late] = payments.splice(-2) as [Payment, Payment];
    acceptBatch(chain, mineChain(fork, 2, (index) => payments.slice(750 * index, 750 * (index + 1))).blocks);
    await node.post(pending);
    const posting = mempool.postPayment(late).catch((error: unknown) => error);
    acceptBatch(chain, mineChain(fork, 3).blocks);
    expect(await clock.during('the post', posting)).toMatchObject({ name: 'MempoolFullError', retryAfterSeconds: 1 });
    await node.settle();
    expect(await node.post(late)).toEqual([undefined]);
    expect(node.dropped).toEqual([]);
    expect(mempool.ids()).toEqual(idsOf([...payments, pending, late]));
  });

  it('keeps a child that returns ahead of its parent, because its block had to be repaired first', async () => {
    const dataDir = temporaryDirectory();
    const before = open({ dataDir });
    const [parent, child] = chainOf(fund(before).first, 2) as [Payment, Payment];
    const { height } = before.chain.tip;
    accept(before.chain, mineOn(before.chain.tip, [parent]));
    const corrupt = mineOn(before.chain.tip, [child, entry('flipped')]);
    accept(before.chain, corrupt);
    before.close();
    flippedBit('flipped')(join(dataDir, DATABASE_FILE));

    const { chain, mempool, payments, dropped, faults, settle } = open({ dataDir });
    faults.on(() => {});
    acceptBatch(chain, mineChain(chain.nodeAt(height)!, 3).blocks);
    await settle();
    expect(mempool.ids()).toEqual([parent.id]);
    chain.damaged.repair(chain.validator.verify(corrupt));
    await settle();
    expect(dropped).toEqual([]);
    expect(payments.select().map(({ payment }) => payment.id)).toEqual(idsOf([parent, child]));
  });
});

it('pending payments survive a restart, except those that a block has made invalid just before it', async () => {
  const dataDir = temporaryDirectory();
  const before = open({ dataDir });
  const { first, second } = fund(before);
  const [kept, lost] = [chainOf(first, 2), paymentOf(['alice', 'shop', 500], second)];
  await before.post(...kept, lost);
  accept(before.chain, mineOn(before.chain.tip, [paymentOf(['alice', 'eve', 500], second)]));
  before.database.close();

  // The timers of the first process end with it.
  clock = new VirtualClock();
  const after = open({ dataDir });
  await after.settle();
  expect([after.mempool.ids(), after.dropped]).toEqual([idsOf(kept), [lost.id]]);
  expect(await after.post(paymentOf(['alice', 'eve', 1], first))).toMatchObject([{ code: 'txn-mempool-conflict' }]);
  after.close();
  expect(open({ dataDir }).mempool.ids()).toEqual(idsOf(kept));
});
