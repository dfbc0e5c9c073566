import '../../common/english.js';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { mineChain } from '../../../test/support/chain-builders.js';
import { mistype } from '../../../test/support/mistype.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { MinichainClient } from '../../client/minichain-client.js';
import { walletKeyOf } from '../../client/payments/wallets.js';
import { addTexts, t } from '../../common/text/texts.js';
import { ChainService } from '../../node/core/chain/chain.service.js';
import type { Peer } from '../../node/core/peers/peer.js';
import { LagDetector } from '../../node/core/peers/sync/lag-detector.js';
import { readLanguage } from '../language/language-folder.js';
import { csvOf } from '../../log/page/reader/history-files.js';
import { noteChange } from '../model/changes.js';
import * as network from '../model/network.js';
import type { NodeState } from '../model/network.js';
import { change, setServingUrl } from '../model/node-states.js';
import { mine, pay, type Draft } from './pay-form-actions.js';
import { draft, edit, outcome, run } from './pay-form-state.js';

addTexts(readLanguage('en'));

const ORDER: Draft = { from: 'alice', to: 'bob', amount: '5', fee: '0.01' };

let app: RestApp;
let node: NodeState;
let client: MinichainClient;

beforeEach(async () => {
  app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_COINS_MATURITY: '2' });
  const url = `http://127.0.0.1:${app.port}`;
  client = new MinichainClient(url);
  node = {
    url,
    nodeId: 'rest',
    link: 'live',
    status: (await app.get('/status')).json,
    tip: undefined,
    peers: [],
    mempool: { transactions: 0, entries: [] },
    searchingOn: undefined,
  };
});

afterEach(async () => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
  await app.close();
});

async function pendingPayments(): Promise<number> {
  return (await app.get('/mempool')).json.transactions;
}

it('a node that is behind is named as the reason for neither paying nor saving a history', async () => {
  const { tip } = app.node.app.get(ChainService);
  app.node.app.get(LagDetector).shown({ key: 'withholder' } as Peer, tip.hash, mineChain(tip, 3).nodes.at(-1)!);
  const reason = 'rest is behind: it lacks blocks that other nodes have.';
  expect(await pay(node, ORDER, false)).toEqual({ kind: 'error', text: `The payment was not sent. ${reason}` });
  vi.spyOn(network, 'homeUrl').mockReturnValueOnce(node.url);
  await expect(csvOf({ key: 'door' }, new AbortController().signal)).rejects.toThrow(reason);
}, 30_000);

it('a refusal outlasts a restart of the node, and a draft ends with its chain', async () => {
  setServingUrl(node.url);
  onTestFinished(() => setServingUrl(''));
  change(node.url, { ...node, status: { ...node.status!, genesis: 'ab'.repeat(32) } });
  edit('to', 'shop');
  await run('mine', node);
  noteChange('chain');
  expect(outcome.value?.text).toBe(t('ui.error.otherChain'));
  expect(draft().to).toBe('shop');
  change(node.url, node);
  expect(draft()).toEqual(ORDER);
});

describe('mining', () => {
  it('gives the reward to the payer', async () => {
    expect(await mine(node, ORDER)).toEqual({ kind: 'mined', text: 'rest mined block 1 for alice.' });
    expect(await client.balance('alice')).toMatchObject({ spendableCents: 0, immatureCents: 5_000 });
  });

  it('asks before it mines for a shortened key, and an answer about paying does not count', async () => {
    edit('from', 'b11d78aa');
    await run('pay', node);
    await run('mine', node);
    expect((await client.status()).height).toBe(0);
    await run('mine', node);
    expect((await client.status()).height).toBe(1);
    edit('from', ORDER.from);
  });

  it('marks a payer that is no name, and mines nothing', async () => {
    expect(await mine(node, { ...ORDER, from: 'two words' })).toMatchObject({ kind: 'error', field: 'from' });
    expect((await app.get('/status')).json.height).toBe(0);
  });

  it('is what a payer with an immature reward is told to do', async () => {
    await mine(node, ORDER);
    expect((await pay(node, ORDER, false)).text).toContain('Mine 1 more block first.');
  });
});

describe('paying', () => {
  beforeEach(async () => {
    await mine(node, ORDER);
    await app.post('/mine', { blocks: 2 });
  });

  it('sends the amount and the fee, and ignores spaces around the fields', async () => {
    const outcome = await pay(node, { from: ' alice ', to: ' bob ', amount: ' 5 ', fee: ' 0.25 ' }, false);
    expect(outcome).toMatchObject({ kind: 'paid', text: 'rest accepted alice → bob 5.' });
    await app.post('/mine');
    expect((await client.balance('bob')).spendableCents).toBe(500);
    expect((await client.balance('alice')).spendableCents).toBe(4_475);
  });

  it('takes an empty fee as the default', async () => {
    await pay(node, { ...ORDER, amount: '2,5', fee: ' ' }, false);
    await app.post('/mine');
    expect((await client.balance('alice')).spendableCents).toBe(4_749);
  });

  it.each([
    ['empties the amount, so that a second Enter pays nothing', 'to', 'carol', ''],
    ['keeps an amount that the reader has typed since', 'amount', '7', '7'],
  ] as const)('after an edit during a slow payment, %s', async (_, field, text, amount) => {
    edit('to', 'bob');
    edit('amount', '5');
    const paying = run('pay', node);
    edit(field, text);
    await paying;
    expect(draft()).toMatchObject({ [field]: text, amount });
    expect(await run('pay', node)).toBe(amount === '' ? 'amount' : undefined);
    expect(await pendingPayments()).toBe(amount === '' ? 1 : 2);
  });

  it('pays again if the same order follows an accepted one', async () => {
    await pay(node, ORDER, false);
    await pay(node, ORDER, false);
    expect(await pendingPayments()).toBe(2);
  });

  it.each([
    ['from', 'two words', t('money.pay.badPayer')],
    ['to', '', t('money.pay.badRecipient')],
    ['amount', '0', t('money.pay.badAmount')],
    ['amount', '0.001', t('money.pay.badAmount')],
    ['amount', '1,000', t('money.pay.grouped')],
    ['fee', '1.000', t('money.pay.grouped')],
    ['amount', '9'.repeat(20), t('money.pay.tooLarge')],
    ['fee', '-1', t('money.pay.badFee')],
  ])('marks the field "%s" if it holds "%s", and sends nothing', async (field, text, reason) => {
    const outcome = await pay(node, { ...ORDER, [field]: text }, false);
    expect(outcome).toEqual({ kind: 'error', field, text: expect.stringContaining(reason) });
    expect(await pendingPayments()).toBe(0);
  });

  it('says how much a payer with too little can pay', async () => {
    const { text } = await pay(node, { ...ORDER, amount: '50' }, false);
    expect(text).toContain('alice can spend 50, but this payment needs 50.01');
    expect(text).toContain('at most 49.99');
  });

  it.each([
    ['an unknown recipient', { to: 'bobb' }, /^bobb has never owned anything[^]*wallet\.$/],
    ['a mistyped key', { to: mistype(walletKeyOf('shop')) }, /^This is nearly the key of shop/],
    ['a fee above the amount', { fee: '6' }, /^The fee of 6 is more than the amount of 5/],
    ['a fee just above one coin', { amount: '0,1', fee: '1,01' }, /^The fee of 1.01 is more than the amount of 0.10/],
    ['both at once', { to: 'bobbb', fee: '6' }, /^bobbb has never owned anything.* The fee of 6/],
  ])('warns of %s, and pays when the reader insists', async (_, changes, warning) => {
    const order = { ...ORDER, ...changes };
    expect(await pay(node, order, false)).toEqual({
      kind: 'warning',
      action: 'pay',
      text: expect.stringMatching(warning),
    });
    expect(await pendingPayments()).toBe(0);
    expect((await pay(node, order, true)).kind).toBe('paid');
    expect(await pendingPayments()).toBe(1);
  });

  it('accepts a fee of up to one coin without a warning, as the command does', async () => {
    expect((await pay(node, { ...ORDER, amount: '0.05', fee: '1' }, false)).kind).toBe('paid');
  });

  it('says that it has revived an equal dropped payment', async () => {
    await pay(node, ORDER, false);
    const { branches } = app.node.app.get(ChainService);
    branches.useOwnRules([{ fromHeight: 1, minTransactions: 1 }]);
    await expect.poll(pendingPayments).toBe(0);
    branches.useOwnRules([]);
    const text = `rest accepted alice → bob 5. ${t('money.pay.revived')}`;
    expect(await pay(node, ORDER, false)).toMatchObject({ kind: 'paid', text });
    expect(await pendingPayments()).toBe(1);
  });

  it("says that the node's own rule forbids the payment", async () => {
    const { branches } = app.node.app.get(ChainService);
    branches.useOwnRules([{ fromHeight: 1, reasonToRefuse: ({ kind }) => (kind === 'payment' ? 'no' : undefined) }]);
    expect((await pay(node, ORDER, false)).text).toContain(t('money.pay.forbidden'));
  });

  it('is uncertain if the request is lost, and somebody else makes an equal payment before the retry', async () => {
    const realFetch = fetch;
    vi.stubGlobal('fetch', async (url: string, init?: RequestInit) => {
      if (init?.method !== 'POST') return realFetch(url, init);
      vi.unstubAllGlobals();
      await realFetch(url, { ...init, headers: { 'content-type': 'application/json' } });
      throw new TypeError('Failed to fetch');
    });
    expect(await pay(node, ORDER, false)).toEqual({ kind: 'error', text: t('money.pay.whose') });
    expect(await pendingPayments()).toBe(1);
    expect((await pay(node, ORDER, false)).kind).toBe('paid');
    expect(await pendingPayments()).toBe(2);
  });

  it('pays only once if the response is lost and the reader sends the order again', async () => {
    const realFetch = fetch;
    vi.useFakeTimers({ toFake: ['performance'] });
    vi.stubGlobal('fetch', async (url: string, init?: RequestInit) => {
      const response = await realFetch(url, init);
      if (init?.method !== 'POST') return response;
      // The client would repeat the post until its time is up.
      vi.advanceTimersByTime(600_000);
      throw new TypeError('Failed to fetch');
    });
    expect(await pay(node, ORDER, false)).toEqual({ kind: 'error', text: t('money.pay.unanswered') });

    // A node that has the payment from a peer does not know the post's key.
    const other = { ...node, url: node.url.replace('127.0.0.1', 'localhost') };
    vi.stubGlobal('fetch', (url: string, init?: RequestInit) =>
      realFetch(url.replace(other.url, node.url), { ...init, headers: { 'content-type': 'application/json' } }),
    );
    expect(await pay(other, ORDER, false)).toEqual({ kind: 'error', text: t('money.pay.unanswered') });
    vi.unstubAllGlobals();

    const outcome = await pay(node, ORDER, false);
    expect(outcome).toMatchObject({ kind: 'paid', text: expect.stringContaining(t('money.pay.repeated')) });
    expect(await pendingPayments()).toBe(1);
  });
});
