import { describe, expect, it, onTestFinished } from 'vitest';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { armourOf, testKey } from '../../../../test/support/signing.js';
import { queryText } from '../../../client/routes.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import type { HistoryPage } from './history-schemas.js';

async function start(): Promise<RestApp> {
  const app = await startRestApp();
  onTestFinished(() => app.close());
  return app;
}

async function confirm(app: RestApp, data: unknown): Promise<void> {
  expect((await app.post('/blocks', { data })).status).toBe(202);
  expect((await app.post('/mine', { blocks: 1 })).status).toBe(200);
}

async function textsOf(app: RestApp, query: string): Promise<string[]> {
  const { status, json, text } = await app.get(`/history${query}`);
  expect(status, text).toBe(200);
  return (json as HistoryPage).entries.map(({ data }) => data);
}

describe('GET /history', () => {
  it('pages through the entries of a key, and resumes with later ones', async () => {
    const app = await start();
    const texts = [1, 2, 3].map((step) => JSON.stringify({ key: 'shipment/1 ü', step }));
    const query = queryText({ key: 'shipment/1 ü' });
    await confirm(app, [texts[0], 'plain', '{"key":"other"}', texts[1]]);

    const first: HistoryPage = (await app.get(`/history${query}&limit=1`)).json;
    const { hash, time } = app.node.app.get(ChainService).tip;
    expect(first).toMatchObject({ indexedHeight: 1, height: 1, cursor: first.next });
    expect(first.entries).toMatchObject([
      { height: 1, index: 1, time, author: null, data: texts[0], block: hash, final: null },
    ]);
    const second: HistoryPage = (await app.get(`/history${query}&limit=1&after=${first.next}`)).json;
    expect(second).toMatchObject({ entries: [{ index: 4 }], next: null });

    await confirm(app, texts[2]);
    expect(await textsOf(app, `${query}&after=${second.cursor}`)).toEqual([texts[2]]);
    expect(await textsOf(app, '')).toHaveLength(5);
  });

  it('pages backwards with order=newest', async () => {
    const app = await start();
    expect(await textsOf(app, '?order=newest')).toEqual([]);
    await confirm(app, ['a', 'b', 'c']);
    await app.post('/mine', { blocks: 1 });
    await confirm(app, ['d', 'e']);
    const all = ['e', 'd', 'c', 'b', 'a'];
    for (const limit of [1, 2, 3, 4]) {
      const { entries, next }: HistoryPage = (await app.get(`/history?order=newest&limit=${limit}`)).json;
      expect(entries.map(({ data }) => data)).toEqual(all.slice(0, limit));
      expect(await textsOf(app, `?order=newest&after=${next}`)).toEqual(all.slice(limit));
    }
    const { cursor }: HistoryPage = (await app.get('/history?order=newest&limit=1')).json;
    await confirm(app, 'f');
    expect(await textsOf(app, `?after=${cursor}`)).toEqual(['f']);
    const keyed = [1, 2].map((step) => JSON.stringify({ key: 'a', step }));
    await confirm(app, [...keyed, 'g']);
    expect(await textsOf(app, '?order=newest&key=a&since=2020-01-01')).toEqual(keyed.toReversed());
  });

  it('accepts several authors', async () => {
    const app = await start();
    const genesis = app.node.app.get(ChainService).genesis.hash;
    const names = ['alice', 'bob', 'carol'];
    await confirm(
      app,
      names.map((name) => ({ data: name, signature: armourOf(name, genesis, testKey(name)) })),
    );
    const author = ['carol', 'alice'].map((name) => fingerprintOf(testKey(name).publicKey));
    expect(await textsOf(app, queryText({ author }))).toEqual(['alice', 'carol']);
    expect(await textsOf(app, queryText({ author: author[0] }))).toEqual(['carol']);
  });

  it('accepts times as dates, as times with a zone and as seconds', async () => {
    const app = await start();
    await confirm(app, 'one');
    const { time } = app.node.app.get(ChainService).tip;
    const inBerlin = `${new Date((time + 3600) * 1000).toISOString().slice(0, 19)}+01:00`;
    expect(await textsOf(app, `?since=${inBerlin}&until=${time + 1}`)).toEqual(['one']);
    expect(await textsOf(app, `?since=2020-01-01&until=${inBerlin}`)).toEqual([]);
    expect(await textsOf(app, `?since=${new Date(time * 1000 + 1).toISOString()}`)).toEqual([]);
  });

  it('explains what is wrong with an invalid parameter', async () => {
    const app = await start();
    const author = fingerprintOf(testKey('alice').publicKey);
    for (const [query, detail] of [
      ['?key=', 'a key of 1 to 256 bytes'],
      [`?key=${'k'.repeat(257)}`, 'a key of 1 to 256 bytes'],
      ['?key=a&key=b', 'more than once'],
      ['?author=alice', 'SHA256:'],
      [queryText({ author: Array.from({ length: 17 }, () => author) }), 'at most 16 authors'],
      ['?since=yesterday', 'a date such as'],
      ['?since=20990101', 'a date such as'],
      ['?until=202603', 'a date such as'],
      ['?since=2026', 'a date such as'],
      ['?since=2026-02-30', 'a date such as'],
      ['?since=2026-03-01T12:00:00', 'with its zone'],
      ['?until=1969-01-01', 'between 1970 and 2106'],
      ['?since=5&until=5', 'earlier than until'],
      ['?after=12', 'a cursor from an earlier response'],
      ['?limit=1001', 'from 1 to 1000'],
    ] as const) {
      const { status, json } = await app.get(`/history${query}`);
      expect({ query, status, detail: json.detail }).toEqual({
        query,
        status: 400,
        detail: expect.stringContaining(detail),
      });
    }
  });

  it('rejects a cursor from another chain', async () => {
    const [one, other] = [await start(), await start()];
    await confirm(one, 'one');
    const { status, json } = await other.get(`/history?after=${(await one.get('/history')).json.cursor}`);
    expect([status, json.code]).toEqual([409, 'cursor-unknown']);
  });
});
