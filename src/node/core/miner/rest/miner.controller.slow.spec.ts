import { afterEach, describe, expect, it } from 'vitest';
import { walletOf } from '../../../../../test/support/coins.js';
import { startRestApp, type RestApp } from '../../../../../test/support/rest-app.js';

let rest: RestApp;

afterEach(() => rest.close());

describe('POST /mine', () => {
  it.each([
    ['no body', undefined],
    ['an empty object', {}],
    ['a number', { blocks: 1 }],
  ])('mines one block with %s', async (_name, body) => {
    rest = await startRestApp();
    const { status, json } = await rest.post('/mine', body);
    expect(status).toBe(200);
    expect(json).toEqual({ blocks: [{ index: 1, hash: rest.node.chain.tip.hash }] });
  });

  it('accepts an empty body of any content type', async () => {
    rest = await startRestApp();
    for (const type of ['application/json', 'application/x-www-form-urlencoded', 'text/plain']) {
      const response = await rest.fetch('/mine', { method: 'POST', headers: { 'content-type': type } });
      expect([type, response.status]).toEqual([type, 200]);
    }
    const chunked = await rest.raw(
      'POST /mine HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    );
    expect(chunked).toMatch(/^HTTP\/1\.1 200 /);
    expect(rest.node.chain.tip.height).toBe(4);
  });

  it('mines the requested number of blocks, with the entries in the first', async () => {
    rest = await startRestApp();
    await rest.post('/blocks', { data: 'a' });
    const { json } = await rest.post('/mine', { blocks: 5 });
    expect(json.blocks.map(({ index }: { index: number }) => index)).toEqual([1, 2, 3, 4, 5]);
    expect((await rest.get('/blocks/1')).json.transactions).toHaveLength(2);
    expect((await rest.get('/blocks/5')).json.transactions).toHaveLength(1);
  });

  it('responds after waitMs with the blocks so far, and reports each block exactly once', async () => {
    rest = await startRestApp({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2' });
    const indexes: number[] = [];
    for (let round = 0; round < 100 || indexes.length === 0; round++) {
      const { status, json } = await rest.post('/mine', { blocks: 50, waitMs: 1 + (round % 5) });
      expect(status).toBe(200);
      indexes.push(...json.blocks.map(({ index }: { index: number }) => index));
    }
    expect(indexes).toEqual(Array.from({ length: rest.node.chain.tip.height }, (_, index) => index + 1));
  });

  it('returns the same blocks if a request is repeated, sequentially or concurrently', async () => {
    rest = await startRestApp();
    const request = { blocks: 3, requestId: 'mine-1' };
    const first = await rest.post('/mine', request);
    expect((await rest.post('/mine', request)).json).toEqual(first.json);
    const other = { blocks: 4, requestId: 'mine-2' };
    await Promise.all([rest.post('/mine', other), rest.post('/mine', other), rest.post('/mine', other)]);
    expect((await rest.post('/mine', other)).json.blocks).toHaveLength(4);
    expect(rest.node.chain.tip.height).toBe(7);
  });
});

describe('POST /mine with `to`', () => {
  const hexOf = (name: string): string => walletOf(name).key.toString('hex');

  it('pays that key, and otherwise the key in the settings', async () => {
    rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', MINICHAIN_COINS_REWARD_KEY: hexOf('carol') });
    expect((await rest.post('/mine', { blocks: 2, to: hexOf('alice') })).status).toBe(200);
    await rest.post('/mine');
    const { ledger, tip } = rest.node.chain;
    const balances = ['alice', 'carol', 'rest'].map((name) => ledger?.at(tip).balanceOf(walletOf(name).key));
    expect(balances).toEqual([10_000, 5_000, 0]);
  });

  it('refuses a name and a shortened key', async () => {
    rest = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true' });
    for (const to of ['alice', hexOf('alice').slice(1)]) {
      const { status, json } = await rest.post('/mine', { to });
      expect([status, json.detail]).toEqual([400, expect.stringContaining('a public key')]);
    }
  });

  it('says how to get coins in a network without them, and mines nothing', async () => {
    rest = await startRestApp();
    const { status, json } = await rest.post('/mine', { to: hexOf('alice') });
    expect([status, json.code, json.detail]).toEqual([409, 'no-coins', expect.stringContaining('--coins')]);
    expect(rest.node.chain.tip.height).toBe(0);
  });
});
