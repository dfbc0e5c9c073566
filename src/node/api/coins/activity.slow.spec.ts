import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { accept, entry } from '../../../../test/support/chain-builders.js';
import { earn, minePaying, outputsFor, paymentOf, walletOf } from '../../../../test/support/coins.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Unspent } from '../../../consensus/coins/check-coins.js';
import { signPayment, type Payment } from '../../../consensus/coins/payment.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { MAX_PAGE_WORK } from './activity-queries.js';
import { activitySchema, type ActivityItem, type ActivityPage } from './coin-schemas.js';
import { WalletState } from './wallet-state.js';

let rest: RestApp;
let chain: ChainService;
/** Alice's rewards of 50 coins, oldest first. */
let rewards: Unspent[];

async function start(blocks = 6): Promise<void> {
  const started = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_COINS_HALVING_INTERVAL: '100000' });
  onTestFinished(() => started.close());
  rest = started;
  chain = rest.node.app.get(ChainService);
  rewards = earn(chain, 'alice', blocks);
}

const keyOf = (name: string): string => walletOf(name).key.toString('hex');
const idsOf = (items: readonly { id: string }[]): string[] => items.map(({ id }) => id);

/** Alice pays 5 coins and a fee of 10 cents from one reward. */
function pay(to: string, reward = 0): Payment {
  return paymentOf(['alice', to, 500, 10], rewards.slice(reward, reward + 1), chain.genesis.hash);
}

/** Alice pays one cent each time, from the change of the payment before. */
function paymentsInARow(to: string, length: number, reward = 0): Payment[] {
  let unspent = rewards.slice(reward, reward + 1);
  return Array.from({ length }, () => {
    const payment = paymentOf(['alice', to, 1], unspent, chain.genesis.hash);
    unspent = outputsFor('alice', payment);
    return payment;
  });
}

async function send({ bytes }: Payment): Promise<void> {
  expect((await rest.post('/payments', { payment: bytes.toString('hex') })).status).toBe(202);
}

function mine(transactions: readonly Transaction[] = [], parent = chain.tip, miner = 'eve'): BlockNode {
  const block = minePaying(parent, miner, transactions);
  accept(chain, block);
  return chain.node(block.hash)!;
}

async function pageOf(name: string, limit = 1_000, cursor: string | null = null): Promise<ActivityPage> {
  const query = cursor === null ? '' : `&cursor=${cursor}`;
  return activitySchema.parse((await rest.get(`/wallets/${keyOf(name)}/activity?limit=${limit}${query}`)).json);
}

async function activityOf(name: string, limit?: number, cursor: string | null = null): Promise<ActivityItem[]> {
  const { items, next } = await pageOf(name, limit, cursor);
  return next === null ? items : [...items, ...(await activityOf(name, limit, next))];
}

describe('GET /wallets/:key/activity', () => {
  it('lists rewards and payments, newest first, with the balance after each block', async () => {
    await start();
    const { key: payer, sign } = walletOf('alice');
    const outputs = Object.entries({ bob: 100, alice: 4_690, carol: 200 }).map(([name, amountCents]) => ({
      owner: walletOf(name).key,
      amountCents,
    }));
    const toTwo = signPayment({ payer, inputs: rewards.slice(0, 1), outputs }, chain.genesis.hash, sign);
    const [toSelf, pending] = [pay('alice', 1), pay('bob', 2)];
    const { hash } = mine([toTwo, toSelf]);
    await send(pending);
    const inBlock = { status: 'confirmed', block: { index: 7, hash }, confirmations: 1 };
    const recipients = [{ owner: keyOf('bob') }, { owner: keyOf('carol') }];
    expect((await pageOf('alice', 4)).items).toMatchObject([
      { id: pending.id, kind: 'sent', status: 'pending', netCents: -510, block: null, balanceCents: null },
      { ...inBlock, kind: 'self', amountCents: 500, feeCents: 10, netCents: -10, balanceCents: 29_680 },
      { ...inBlock, kind: 'sent', recipients, amountCents: 300, feeCents: 10, netCents: -310, balanceCents: 29_680 },
      { kind: 'reward', payer: null, netCents: 5_000, confirmations: 2, balanceCents: 30_000 },
    ]);
    expect(await activityOf('carol')).toMatchObject([
      { ...inBlock, kind: 'received', payer: keyOf('alice'), amountCents: 200, feeCents: 0, balanceCents: 200 },
    ]);
    expect(await pageOf('dave')).toMatchObject({ items: [], next: null });
  });

  it('lists a payment once and as GET /transactions does, whichever branch wins', async () => {
    await start();
    const fork = chain.tip;
    const [toShop, rival, onBoth, returned] = [pay('shop'), pay('bob'), pay('shop', 1), pay('shop', 2)];
    const check = async (expected: readonly [Payment, string][]): Promise<void> => {
      const items = await activityOf('shop');
      expect(items.map(({ id, status }) => `${id} ${status}`).sort()).toEqual(
        expected.map(([{ id }, status]) => `${id} ${status}`).sort(),
      );
      for (const { id, status, reason, conflictsWith } of items) {
        const { json } = await rest.get(`/transactions/${id}`);
        expect([status, reason, conflictsWith]).toEqual([json.status, json.reason, json.conflictsWith]);
      }
      expect(await activityOf('shop', 1)).toEqual(items);
    };
    const first = mine([toShop, onBoth, returned]);
    mine([toShop], fork);
    mine([], mine([rival, onBoth], fork));
    await check([
      [toShop, 'dropped'],
      [onBoth, 'confirmed'],
      [returned, 'pending'],
    ]);
    expect(await activityOf('shop')).toContainEqual(expect.objectContaining({ conflictsWith: rival.id, netCents: 0 }));
    mine([], mine([], first));
    await check([toShop, onBoth, returned].map((payment) => [payment, 'confirmed']));
  });

  it('lists a drop that no block contains where it happened, and only until it is mined', async () => {
    await start();
    const fork = chain.tip;
    const [lost, rival] = [pay('shop'), pay('bob')];
    await send(lost);
    mine([rival]);
    const [{ status, conflictsWith } = {}] = await activityOf('shop');
    expect([status, conflictsWith]).toEqual(['dropped', rival.id]);
    const droppedBeforeMs = Date.now();
    await expect.poll(() => Date.now()).toBeGreaterThan(droppedBeforeMs + 1);
    const expected = idsOf([...earn(chain, 'alice', 1), lost, rival, ...rewards.toReversed()]);
    for (const limit of [1, 2, 100]) expect(idsOf(await activityOf('alice', limit))).toEqual(expected);
    mine([], mine([], mine([lost], fork)));
    expect(await activityOf('shop')).toMatchObject([{ id: lost.id, status: 'confirmed' }]);
  });

  it('lists the loser of a double spend that it has seen only in side blocks, once', async () => {
    await start();
    const fork = chain.tip;
    const [lost, rival] = [pay('shop'), pay('bob')];
    mine([rival]);
    mine([lost], fork);
    mine([lost], fork);
    expect(await activityOf('shop', 1)).toMatchObject([{ id: lost.id, status: 'dropped', conflictsWith: rival.id }]);
  });

  it('continues at its cursor after new blocks and a reorganisation', async () => {
    await start();
    const fork = chain.tip;
    mine([pay('bob', 0), pay('bob', 1)]);
    const { next } = await pageOf('alice', 1);
    const remaining = idsOf(await activityOf('alice', 2, next));
    expect(remaining).toEqual(idsOf([pay('bob', 0), ...rewards.toReversed()]));
    earn(chain, 'alice', 1);
    expect(idsOf(await activityOf('alice', 2, next))).toEqual(remaining);
    mine([], mine([], mine([pay('eve', 0)], fork)));
    const after = await activityOf('alice', 2, next);
    expect(after.filter(({ kind }) => kind === 'reward').map(({ id }) => id)).toEqual(remaining.slice(1));
  });

  it('skips no payment if a block confirms the pending ones between two pages', async () => {
    await start();
    const payments = [pay('bob', 0), pay('bob', 1)];
    for (const payment of payments) await send(payment);
    const { next } = await pageOf('bob', 1);
    mine(payments);
    expect(await activityOf('bob', 1, next)).toHaveLength(2);
  });

  it('refuses a name, a bad limit and a bad cursor', async () => {
    await start();
    const path = `${keyOf('bob')}/activity`;
    for (const bad of ['bob/activity', `${path}?limit=0`, `${path}?limit=1001`, `${path}?cursor=1`]) {
      expect([bad, (await rest.get(`/wallets/${bad}`)).status]).toEqual([bad, 400]);
    }
  });
});

describe('the work of one page', () => {
  /** Reads all pages, and returns the most that any of them read. */
  async function mostWork(name: string): Promise<{ items: number; blocks: number; bytes: number; rows: number }> {
    const blocks = vi.spyOn(chain.blocks, 'cachedBytesOf');
    const rows = vi.spyOn(chain.ledger!, 'output');
    const most = { items: 0, blocks: 0, bytes: 0, rows: 0 };
    let cursor: string | null = null;
    do {
      vi.clearAllMocks();
      const page: ActivityPage = await pageOf(name, 1_000, cursor);
      const bytes = blocks.mock.results.reduce((sum, { value }) => sum + (value as Buffer).length, 0);
      most.items += page.items.length;
      most.blocks = Math.max(most.blocks, blocks.mock.calls.length);
      most.bytes = Math.max(most.bytes, bytes);
      most.rows = Math.max(most.rows, rows.mock.calls.length);
      cursor = page.next;
    } while (cursor !== null);
    return most;
  }

  it('is bounded in a long chain, and among many side blocks', async () => {
    await start(450);
    for (let count = 0; count < 450; count++) mine([], chain.nodeAt(440), 'bob');
    expect(await mostWork('alice')).toMatchObject({ items: 450, blocks: MAX_PAGE_WORK.blocks });
    expect(await mostWork('bob')).toMatchObject({ items: 0, blocks: MAX_PAGE_WORK.blocks });
  });

  it('is bounded among large blocks, and still lists a whole block', async () => {
    await start(12);
    for (let block = 0; block < 8; block++) {
      const entries = Array.from({ length: 100 }, (_, index) => entry(`${block} ${index} ${'x'.repeat(4_000)}`));
      mine([...paymentsInARow('bob', 3, block), ...entries]);
    }
    expect((await pageOf('bob')).items).toHaveLength(9);
    expect(await mostWork('bob')).toMatchObject({ items: 24, blocks: 3 });
  });

  it('is bounded among many drops', async () => {
    await start();
    const fork = chain.tip;
    mine(paymentsInARow('shop', 600));
    mine([], mine([pay('bob')], fork));
    const { items, next } = await pageOf('shop');
    expect(items.length).toBeLessThan(MAX_PAGE_WORK.rows / 4);
    expect(new Set(idsOf([...items, ...(await activityOf('shop', 1_000, next))])).size).toBe(600);
  });

  it('is bounded among payments with many inputs', async () => {
    await start(3);
    const { key: payer, sign } = walletOf('alice');
    let inputs = rewards.slice(0, 1);
    const outputs = Array.from({ length: 100 }, () => ({ owner: payer, amountCents: 50 }));
    for (let count = 0; count < 45; count++) {
      const payment = signPayment({ payer, inputs, outputs }, chain.genesis.hash, sign);
      inputs = outputsFor('alice', payment);
      mine([payment]);
    }
    expect(await mostWork('alice')).toMatchObject({ items: 48, rows: MAX_PAGE_WORK.rows });
  });
});

describe('in the middle of a reorganisation', () => {
  it('a wallet and its activity wait for the payments that return', async () => {
    await start();
    const fork = chain.tip;
    for (const reward of [0, 1, 2]) mine(paymentsInARow('shop', 600, reward));
    mine([], mine([], mine([], mine([], fork))));
    expect(rest.node.app.get(MempoolService).isReturning).toBe(true);
    const [wallet, { items }] = await Promise.all([rest.get(`/wallets/${keyOf('shop')}`), pageOf('shop')]);
    expect(wallet.json).toMatchObject({ totalCents: 0, pendingCents: 1_800, pendingNetCents: 1_800 });
    expect(items.filter(({ status }) => status === 'pending')).toHaveLength(1_000);
  });

  it('a wallet is still shown if the drops cannot be written', async () => {
    await start();
    const save = vi.spyOn(rest.node.mempool.drops, 'save').mockImplementation(() => {
      throw new Error('disk error');
    });
    await send(pay('shop'));
    mine([pay('bob')]);
    await expect.poll(() => save.mock.calls.length).toBeGreaterThan(0);
    expect((await rest.get(`/wallets/${keyOf('shop')}`)).json).toMatchObject({ totalCents: 0, pendingCents: 0 });
  });

  it('a request gives up with 503 if the mempool does not catch up, and succeeds once it has', async () => {
    await start();
    const { mempool, peers } = rest.node;
    const clock = new VirtualClock();
    const state = new WalletState(chain, mempool, peers, clock);
    const read = (): Promise<number> => state.read(new AbortController().signal, ({ tip }) => tip.height);
    const stuck = vi.spyOn(mempool, 'areWalletsIncomplete', 'get').mockReturnValue(true);
    await expect(clock.during('the wait', read())).rejects.toMatchObject({ status: 503, code: 'reorganising' });
    stuck.mockRestore();
    expect(await read()).toBe(6);
  });
});
