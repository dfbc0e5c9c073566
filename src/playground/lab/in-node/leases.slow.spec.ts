import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { VirtualClock } from '../../simulation/virtual-clock.js';

/** Time after which an unrenewed lease has certainly expired. */
const GONE_MS = 25_000;
const RENEWED_MS = 5_000;

const CONFIGURED = { mode: 'entries', hashRate: 900, share: null };

describe('a change made with a lease', () => {
  let clock: VirtualClock;
  let rest: RestApp;
  beforeEach(async () => {
    clock = new VirtualClock();
    const mining = { MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true', MINICHAIN_BLOCKCHAIN_MAX_HASH_RATE: '900' };
    rest = await startRestApp({ MINICHAIN_LAB_ENABLED: 'true', ...mining }, { clock });
  });
  afterEach(() => rest.close());

  const set = async (body: object): Promise<void> => {
    expect((await rest.post('/lab/mining', body)).status).toBe(200);
  };
  const mining = async (): Promise<unknown> => (await rest.get('/lab')).json.mining;

  /** Advances the clock by `ms` while renewing these leases. */
  async function pass(ms: number, ...leases: readonly string[]): Promise<void> {
    for (let passed = 0; passed < ms; passed += RENEWED_MS) {
      for (const lease of leases) expect((await rest.post(`/lab/leases/${lease}`)).status).toBe(200);
      await clock.advance(RENEWED_MS);
    }
  }

  it('lasts while the lease is renewed, and then ends', async () => {
    await set({ mode: 'off', hashRate: 5, lease: 'a' });
    await pass(10 * GONE_MS, 'a');
    expect(await mining()).toMatchObject({ mode: 'off', hashRate: 5 });
    await pass(GONE_MS);
    expect(await mining()).toEqual(CONFIGURED);
    expect(rest.logged.at(-1)).toMatchObject({ msg: expect.stringMatching(/changes were undone; mining: entries/) });
  });

  it('reverts to the earlier unleased setting', async () => {
    await set({ mode: 'off', hashRate: 70 });
    await rest.post('/lab/shares', { seconds: 60, lease: 'a' });
    expect(await mining()).toMatchObject({ mode: 'always', share: 100 });
    await pass(GONE_MS);
    expect(await mining()).toEqual({ mode: 'off', hashRate: 70, share: null });
  });

  it('is not listed as unleased, and does not hide a change that is', async () => {
    const unleased = async (): Promise<unknown> => (await rest.get('/lab')).json.unleased;
    const disturb = async (more: object): Promise<void> => {
      expect((await rest.post('/lab/limit', { max: 2, ...more })).status).toBe(200);
      await set({ mode: 'off', ...more });
    };
    await disturb({ lease: 'a' });
    expect(await unleased()).toBeUndefined();
    await disturb({});
    await set({ mode: 'entries', lease: 'a' });
    expect(await unleased()).toEqual(['limit', 'mining']);
    await set({ mode: 'entries', hashRate: CONFIGURED.hashRate });
    expect(await unleased()).toEqual(['limit']);
  });

  it('reverts to the earlier unleased shares', async () => {
    await rest.post('/lab/shares', { seconds: 60 });
    const before = await mining();
    await set({ mode: 'off', hashRate: 5, lease: 'a' });
    await pass(GONE_MS);
    expect(await mining()).toEqual(before);
  });

  it('is overridden by a later unleased change, for the fields that it sets', async () => {
    await set({ mode: 'off', hashRate: 5, lease: 'a' });
    await set({ hashRate: 70 });
    expect(await mining()).toMatchObject({ mode: 'off', hashRate: 70 });
    await pass(GONE_MS);
    expect(await mining()).toMatchObject({ mode: 'entries', hashRate: 70 });
  });

  it('is overridden by a later change with another lease', async () => {
    await set({ mode: 'off', hashRate: 5, lease: 'a' });
    await set({ mode: 'always', hashRate: 6, lease: 'b' });
    await pass(GONE_MS, 'b');
    expect(await mining()).toMatchObject({ mode: 'always', hashRate: 6 });
    await pass(GONE_MS);
    expect(await mining()).toEqual(CONFIGURED);
  });

  it('ends on reset and does not return', async () => {
    await set({ mode: 'off', lease: 'a' });
    await rest.post('/lab/reset');
    expect(await mining()).toEqual(CONFIGURED);
    await set({ mode: 'off' });
    await pass(GONE_MS, 'a');
    expect(await mining()).toMatchObject({ mode: 'off' });
  });
});
