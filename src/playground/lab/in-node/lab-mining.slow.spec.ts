import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { earn } from '../../../../test/support/coins.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { VirtualClock } from '../../simulation/virtual-clock.js';
import type { TransactionView } from '../../../client/answers.js';
import { MinichainClient } from '../../../client/minichain-client.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';

/** Time after which an unrenewed lease has certainly expired. */
const GONE_MS = 25_000;
const SETTINGS = { MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_COINS_ENABLED: 'true' };

it('remembers the settings and the height that the first shares found, until a reset', async () => {
  const rest = await startRestApp(SETTINGS);
  onTestFinished(() => rest.close());
  await rest.post('/mine');
  await rest.post('/lab/mining', { mode: 'entries', hashRate: 77_000 });
  for (const seconds of [5, 3]) {
    const { beforeShares } = (await rest.post('/lab/shares', { shares: {}, seconds })).json;
    expect(beforeShares).toEqual({ mode: 'entries', hashRate: 77_000, height: 1 });
    // A pause belongs to the race.
    await rest.post('/lab/mining', { mode: 'off' });
  }
  expect((await rest.post('/lab/reset')).json).not.toHaveProperty('beforeShares');
});

describe('a limit of payments per block', () => {
  let rest: RestApp;
  afterEach(() => rest.close());

  const post = async (path: string, body?: object) => (await rest.post(path, body)).json;
  const mining = async () => (await rest.get('/lab')).json.mining;

  async function feesOfNextBlock(): Promise<unknown[]> {
    const [{ hash }] = (await post('/mine')).blocks;
    const transactions: TransactionView[] = (await rest.get(`/blocks/${hash}`)).json.transactions;
    return transactions.slice(1).map(({ feeCents, data }) => feeCents ?? data);
  }

  it.each([
    ['a reset', () => post('/lab/reset')],
    ['a limit of 0', () => post('/lab/mining', { maxPayments: 0 })],
  ])('keeps the cheaper payments waiting, but no entry, and ends with %s', async (_, end) => {
    rest = await startRestApp(SETTINGS);
    earn(rest.node.app.get(ChainService), 'alice', 7);
    const client = new MinichainClient(`http://127.0.0.1:${rest.port}`);
    for (const feeCents of [1, 40, 20, 50, 30]) {
      await post(
        '/payments',
        (await client.preparePayment({ from: 'alice', to: 'bob', amountCents: 5_000 - feeCents, feeCents })).body,
      );
    }
    await post('/blocks', { data: 'free' });

    expect((await post('/lab/mining', { maxPayments: 2 })).mining.maxPayments).toBe(2);
    expect(await feesOfNextBlock()).toEqual([50, 40, 'free']);
    await end();
    expect(await mining()).toEqual({ mode: 'off', hashRate: 0, share: null });
    expect(await feesOfNextBlock()).toEqual([30, 20, 1]);
  });

  it('ends with its lease', async () => {
    const clock = new VirtualClock();
    rest = await startRestApp(SETTINGS, { clock });
    expect((await post('/lab/mining', { maxPayments: 2, lease: 'a' })).mining.maxPayments).toBe(2);
    await clock.advance(GONE_MS);
    expect(await mining()).not.toHaveProperty('maxPayments');
  });

  it('neither ends the shares nor ends with them', async () => {
    rest = await startRestApp(SETTINGS);
    await rest.post('/lab/shares', { shares: { rest: 0 } });
    const before = await mining();
    expect(before.share).not.toBeNull();
    expect((await rest.post('/lab/mining', { maxPayments: 2 })).json.mining).toEqual({ ...before, maxPayments: 2 });
    expect((await rest.post('/lab/mining', { mode: 'off' })).json.mining).toMatchObject({
      share: null,
      maxPayments: 2,
    });
  });
});
