import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { accept, entry } from '../../../../test/support/chain-builders.js';
import { earn, minePaying, outputsFor, paymentOf, rawPayment, walletOf } from '../../../../test/support/coins.js';
import { startRestApp, type Answer, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import type { Unspent } from '../../../consensus/coins/check-coins.js';
import type { Payment } from '../../../consensus/coins/payment.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { ChainService } from '../../core/chain/chain.service.js';
import { MempoolService } from '../../core/mempool/mempool.service.js';
import { transactionStatusSchema } from '../../core/mempool/rest/mempool-schemas.js';
import { EventFeed, type EmittedEvent } from '../events/event-feed.js';
import { walletSchema, type WalletOutput } from './coin-schemas.js';

let rest: RestApp;
let chain: ChainService;
/** Alice's rewards of 50 coins, oldest first. The last two are immature. */
let rewards: Unspent[];

async function start(settings: Record<string, string> = {}, blocks = 4): Promise<void> {
  const started = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => started.close());
  rest = started;
  chain = rest.node.app.get(ChainService);
  rewards = earn(chain, 'alice', blocks);
}

const keyOf = (name: string): string => walletOf(name).key.toString('hex');

/** Alice pays 5 coins and a fee of 10 cents from one reward. */
function pay(to: string, reward = 0): Payment {
  return paymentOf(['alice', to, 500, 10], rewards.slice(reward, reward + 1), chain.genesis.hash);
}

/** Bob passes one coin of what he got on to Carol. */
function childOf(parent: Payment): Payment {
  return paymentOf(['bob', 'carol', 100, 3], outputsFor('bob', parent), chain.genesis.hash);
}

function send({ bytes }: Pick<Transaction, 'bytes'>, query = '', headers = {}): Promise<Answer> {
  return rest.post(`/payments${query}`, { payment: bytes.toString('hex') }, headers);
}

function mine(transactions: readonly Transaction[] = [], parent = chain.tip): ChainService['tip'] {
  const block = minePaying(parent, 'eve', transactions);
  accept(chain, block);
  return chain.node(block.hash)!;
}

async function untilPending({ id }: Payment): Promise<void> {
  await expect.poll(() => rest.node.app.get(MempoolService).has(id)).toBe(true);
}

describe('POST /payments', () => {
  it('accepts the same bytes again, while pending and once mined', async () => {
    await start();
    const payment = pay('bob');
    const pending = { status: 202, json: { id: payment.id, status: 'pending' } };
    expect([await send(payment), await send(payment)]).toMatchObject([pending, pending]);
    expect((await rest.get('/mempool')).json.transactions).toBe(1);
    mine([payment]);
    expect(await send(payment)).toMatchObject({ status: 202, json: { id: payment.id, status: 'confirmed' } });
    expect(await send(payment, '?wait=1')).toMatchObject({ status: 200, json: { confirmations: 1 } });
  });

  it('names the rival, in the mempool and in the chain', async () => {
    await start();
    const [first, second] = [pay('bob'), pay('eve')];
    await send(first);
    expect((await send(second)).json).toMatchObject({
      status: 409,
      code: 'txn-mempool-conflict',
      conflictsWith: first.id,
    });
    mine([first]);
    const code = 'bad-txns-inputs-missingorspent';
    expect((await send(second)).json).toMatchObject({ status: 409, code, conflictsWith: first.id });
  });

  it('refuses each broken rule with its code and status, and stores nothing', async () => {
    await start();
    const raw = (from: string, inputs: readonly Unspent[], amounts: readonly number[]): Payment =>
      rawPayment([from, 'bob'], inputs, amounts, chain.genesis.hash);
    const one = rewards.slice(0, 1);
    const cases: [Pick<Transaction, 'bytes'>, number, string][] = [
      [{ bytes: pay('bob').bytes.subarray(0, -1) }, 400, 'bad-txn-encoding'],
      [{ bytes: Buffer.of(200) }, 422, 'bad-txn-kind'],
      [entry('a text'), 422, 'bad-txn-kind'],
      [raw('alice', [], [1]), 400, 'bad-txns-vin-empty'],
      [raw('alice', one, []), 400, 'bad-txns-vout-empty'],
      [raw('alice', one, Array<number>(101).fill(1)), 413, 'bad-txns-oversize'],
      [raw('alice', one, [2 ** 53]), 422, 'bad-txns-txouttotal-toolarge'],
      [raw('alice', [...one, ...one], [1]), 422, 'bad-txns-inputs-duplicate'],
      [rawPayment(['alice', 'bob'], one, [1], 'ab'.repeat(32)), 422, 'bad-sig'],
      [raw('eve', one, [1]), 422, 'bad-txns-inputs-owner'],
      [raw('alice', one, [5_001]), 422, 'bad-txns-in-belowout'],
      [raw('alice', rewards.slice(-1), [1]), 409, 'bad-txns-premature-spend-of-coinbase'],
      [childOf(pay('bob')), 409, 'bad-txns-inputs-missingorspent'],
    ];
    for (const [payment, status, code] of cases) expect((await send(payment)).json).toMatchObject({ status, code });
    expect((await rest.get('/mempool')).json.transactions).toBe(0);
  });

  it('takes nothing but hex digits, and does not quote what it refuses', async () => {
    await start();
    const texts = ['', '0', 'zz', 7, null, '04'.repeat(20_000), '-----BEGIN OPENSSH PRIVATE KEY-----'];
    for (const body of [undefined, {}, { from: 'alice', to: 'bob' }, ...texts.map((payment) => ({ payment }))]) {
      const { json, text } = await rest.post('/payments', body);
      expect(json).toMatchObject({ status: 400, code: 'invalid-request' });
      expect(text).not.toContain('BEGIN');
    }
  });

  it('responds with 503 and Retry-After while the mempool is full', async () => {
    await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '1' });
    await send(pay('bob'));
    const { json, headers } = await send(pay('bob', 1));
    expect([json.status, json.code, headers.has('retry-after')]).toEqual([503, 'mempool-full', true]);
    expect((await send(pay('bob'))).status).toBe(202);
  });

  it("charges a payment's size to the token's quota once, and refunds a refused one", async () => {
    const file = join(temporaryDirectory(), 'tokens.txt');
    const token = 't'.repeat(32);
    writeFileSync(file, `shop ${token} 500 scope=write`);
    await start({ MINICHAIN_HTTP_WRITE_TOKENS_FILE: file }, 5);
    const headers = { authorization: `Bearer ${token}` };
    const statuses: number[] = [];
    for (const payment of [pay('bob'), pay('bob'), pay('eve'), pay('bob', 1), pay('bob', 1)]) {
      statuses.push((await send(payment, '', headers)).status);
    }
    expect(statuses).toEqual([202, 202, 409, 202, 202]);
    const usedBytes = 2 * pay('bob').bytes.length;
    expect((await send(pay('bob', 2), '', headers)).json).toMatchObject({ code: 'quota-exceeded', usedBytes });
  });

  it('refuses a page of another origin', async () => {
    await start();
    expect((await send(pay('bob'), '', { origin: 'https://example.com' })).json.code).toBe('cross-origin');
  });

  it('waits for a block, or until the timeout', async () => {
    await start();
    const payment = pay('bob');
    const waiting = send(payment, '?wait=confirmed');
    await untilPending(payment);
    expect(await send(payment, '?wait=1&timeoutMs=0')).toMatchObject({ status: 202, json: { status: 'pending' } });
    const { hash } = mine([payment]);
    expect(await waiting).toMatchObject({ status: 200, json: { id: payment.id, block: { index: 5, hash } } });
  });

  it('stores nothing for a wait that needs members', async () => {
    await start();
    expect((await send(pay('bob'), '?wait=final')).json.code).toBe('no-members');
    expect((await rest.get('/mempool')).json.transactions).toBe(0);
  });
});

describe('a dropped payment', () => {
  const reason = 'bad-txns-inputs-missingorspent';

  it('ends the waits for it and for its child, and names its rival', async () => {
    await start();
    const [loser, winner] = [pay('bob'), pay('eve')];
    const child = childOf(loser);
    const waits: Promise<Answer>[] = [];
    for (const payment of [loser, child]) {
      waits.push(send(payment, '?wait=confirmed'));
      await untilPending(payment);
    }
    mine([winner]);
    expect((await Promise.all(waits)).map(({ json }) => json)).toMatchObject([
      { status: 409, code: 'payment-dropped', id: loser.id, reason, conflictsWith: winner.id },
      { status: 409, code: 'payment-dropped', id: child.id, reason, conflictsWith: null },
    ]);
    const { json } = await rest.get(`/transactions/${child.id}`);
    expect(transactionStatusSchema.parse(json)).toMatchObject({ status: 'dropped', block: null, reason, feeCents: 3 });
    expect((await rest.get(`/transactions/${loser.id}?format=hex`)).text.trim()).toBe(loser.bytes.toString('hex'));
  });

  it('ends a wait for more confirmations when its block is undone, and is confirmed if its branch wins again', async () => {
    await start();
    const [loser, winner, fork] = [pay('bob'), pay('eve'), chain.tip];
    const waiting = send(loser, '?wait=6');
    await untilPending(loser);
    const own = mine([loser]);
    mine([], mine([winner], fork));
    expect((await waiting).json).toMatchObject({ code: 'payment-dropped', conflictsWith: winner.id });
    mine([], mine([], own));
    const { json } = await rest.get(`/transactions/${loser.id}?wait=3`);
    expect(json).toMatchObject({ status: 'confirmed', confirmations: 3 });
    expect(json).not.toHaveProperty('reason');
  });

  it('is found in a side block although it was never pending here', async () => {
    await start();
    const [loser, winner, unrivalled, fork] = [pay('bob'), pay('eve'), pay('bob', 1), chain.tip];
    mine([winner]);
    mine([loser, unrivalled], fork);
    const facts = { reason, conflictsWith: winner.id };
    expect((await rest.get(`/transactions/${loser.id}`)).json).toMatchObject({ status: 'dropped', ...facts });
    expect((await rest.get(`/transactions/${loser.id}?wait=1`)).json).toMatchObject({ status: 409, ...facts });
    // A valid payment may still be on its way from a peer, so clients must keep asking.
    expect((await rest.get(`/transactions/${unrivalled.id}`)).status).toBe(404);
  });
});

describe('GET /wallets/:key', () => {
  async function allPages(name: string, limit: number): Promise<WalletOutput[]> {
    const outputs: WalletOutput[] = [];
    for (let cursor: string | null = ''; cursor !== null;) {
      const query: string = cursor === '' ? '' : `&cursor=${cursor}`;
      const page = walletSchema.parse((await rest.get(`/wallets/${keyOf(name)}?limit=${limit}${query}`)).json);
      expect(page.outputs.length).toBeLessThanOrEqual(limit);
      outputs.push(...page.outputs);
      cursor = page.next;
    }
    return outputs;
  }

  it('splits the balance, and leaves out what a pending payment spends', async () => {
    await start();
    const payment = pay('bob');
    await send(payment);
    const reward = { index: 0, amountCents: 5_000, isReward: true };
    expect((await rest.get(`/wallets/${keyOf('alice').toUpperCase()}`)).json).toEqual({
      key: keyOf('alice'),
      height: 4,
      tip: chain.tip.hash,
      isKnown: true,
      spendableCents: 5_000,
      pendingCents: 4_490,
      immatureCents: 10_000,
      totalCents: 20_000,
      pendingNetCents: -510,
      isCatchingUp: false,
      outputs: [
        {
          id: payment.id,
          index: 1,
          amountCents: 4_490,
          height: null,
          isReward: false,
          status: 'pending',
          blocksToMature: 0,
        },
        { ...reward, id: rewards[3]?.id, height: 4, status: 'immature', blocksToMature: 2 },
        { ...reward, id: rewards[2]?.id, height: 3, status: 'immature', blocksToMature: 1 },
        { ...reward, id: rewards[1]?.id, height: 2, status: 'spendable', blocksToMature: 0 },
      ],
      next: null,
    });
    expect((await rest.get(`/wallets/${keyOf('bob')}`)).json).toMatchObject({ isKnown: false, pendingCents: 500 });
  });

  it('lists the same outputs with every page size', async () => {
    await start({}, 8);
    mine([pay('bob', 0)]);
    for (const reward of [1, 2, 4]) await send(pay('bob', reward));
    const whole = await allPages('alice', 100);
    expect(whole).toHaveLength(8);
    for (const limit of [1, 2, 3, 4]) expect(await allPages('alice', limit)).toEqual(whole);
  });

  it('skips no output if a block confirms the pending ones between two pages', async () => {
    await start();
    const payments = [pay('bob', 0), pay('bob', 1)];
    for (const payment of payments) await send(payment);
    const { next } = (await rest.get(`/wallets/${keyOf('bob')}?limit=1`)).json;
    mine(payments);
    expect((await rest.get(`/wallets/${keyOf('bob')}?cursor=${next}`)).json.outputs).toHaveLength(2);
  });

  it('refuses a name, a bad limit and a bad cursor', async () => {
    await start();
    const key = keyOf('bob');
    for (const path of [
      'bob',
      key.slice(1),
      `${key}?limit=0`,
      `${key}?limit=1001`,
      `${key}?cursor=`,
      `${key}?cursor=1`,
    ]) {
      expect([path, (await rest.get(`/wallets/${path}`)).status]).toEqual([path, 400]);
    }
  });
});

describe('the views', () => {
  it('show a paying coinbase by its id, while its block is on the active chain', async () => {
    await start();
    const fork = chain.tip;
    const block = minePaying(fork, 'carol', []);
    accept(chain, block);
    const path = `/transactions/${block.transactions[0]?.id}`;
    expect(transactionStatusSchema.parse((await rest.get(path)).json)).toMatchObject({
      kind: 'coinbase',
      outputs: [{ owner: keyOf('carol'), amountCents: 5_000 }],
      block: { index: 5, hash: block.hash },
      confirmations: 1,
    });
    expect((await rest.get(`${path}?wait=2`)).status).toBe(404);
    mine([], mine([], fork));
    expect((await rest.get(path)).status).toBe(404);
  });

  it('show inputs, outputs and fee in the mempool, in blocks and in side blocks', async () => {
    await start();
    const parent = pay('bob');
    const child = childOf(parent);
    const view = {
      id: child.id,
      kind: 'payment',
      data: null,
      timestamp: null,
      salt: null,
      payer: keyOf('bob'),
      inputs: [{ id: parent.id, index: 0, amountCents: 500 }],
      outputs: [
        { owner: keyOf('carol'), amountCents: 100 },
        { owner: keyOf('bob'), amountCents: 397 },
      ],
      feeCents: 3,
    };
    for (const payment of [parent, child]) await send(payment);
    expect((await rest.get('/mempool')).json.entries).toEqual([expect.objectContaining({ feeCents: 10 }), view]);
    expect((await rest.get(`/transactions/${child.id}`)).json).toMatchObject({ ...view, status: 'pending' });
    const fork = chain.tip;
    mine();
    const side = mine([parent, child], fork);
    const { transactions } = (await rest.get(`/blocks/${side.hash}`)).json;
    expect(transactions[0].outputs).toEqual([{ owner: keyOf('eve'), amountCents: 5_000 }]);
    expect(transactions[2]).toEqual(view);
    mine([], side);
    expect((await rest.get('/chain?from=5')).json.blocks[0].transactions[2]).toEqual(view);
    expect((await rest.get(`/transactions/${child.id}`)).json).toMatchObject({ ...view, status: 'confirmed' });
  });

  it('count payments apart from entries, in events and in the tree', async () => {
    await start();
    const [loser, winner, text, fork] = [pay('bob'), pay('eve'), entry('a text'), chain.tip];
    const events: EmittedEvent[] = [];
    const feed = rest.node.app.get(EventFeed);
    const emit = feed.emit.bind(feed);
    feed.emit = (event) => {
      events.push(event);
      emit(event);
    };
    await send(loser);
    mine([loser, text]);
    mine([], mine([winner], fork));
    const summaries = (): unknown[] =>
      events.flatMap((event) => (event.type === 'entry' ? [[event.kind, event.state, event.count, ...event.ids]] : []));
    await expect.poll(summaries).toEqual([
      ['payment', 'pending', 1, loser.id],
      [undefined, 'confirmed', 1, text.id],
      ['payment', 'confirmed', 1, loser.id],
      ['payment', 'confirmed', 1, winner.id],
      [undefined, 'returned', 1, text.id],
      ['payment', 'returned', 1, loser.id],
      ['payment', 'dropped', 1, loser.id],
    ]);
    expect(events.findLast(({ type }) => type === 'tip')).toMatchObject({ reorg: { returned: 1 } });
    const counts = (await rest.get('/forks?from=5&to=5')).json.blocks;
    expect(counts).toMatchObject([
      { entries: 1, payments: 1 },
      { entries: 0, payments: 1 },
    ]);
  });

  it('give the parameters in GET /network', async () => {
    await start();
    expect((await rest.get('/network')).json.coins).toEqual({ rewardCents: 5_000, halvingInterval: 210, maturity: 3 });
  });
});

it('a network without coins refuses both routes, and gains no field', async () => {
  await start({ MINICHAIN_COINS_ENABLED: 'false' }, 0);
  const refusal = { status: 409, code: 'no-coins' };
  expect((await send(rawPayment(['alice', 'bob'], [], [1]))).json).toMatchObject(refusal);
  expect((await rest.get(`/wallets/${keyOf('bob')}`)).json).toMatchObject(refusal);
  const { id } = (await rest.post('/blocks', { data: 'a text' })).json;
  await rest.post('/mine');
  for (const path of ['/network', '/chain', '/forks', '/mempool', `/transactions/${id}`]) {
    expect((await rest.get(path)).text).not.toMatch(/coins|payment|Cents|outputs|reason|conflictsWith/);
  }
});
