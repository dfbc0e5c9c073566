import { afterEach, describe, expect, it } from 'vitest';
import { encodeDataTransaction } from '../../../../consensus/data-transaction.js';
import { armourOf } from '../../../../../test/support/signing.js';
import { entryText } from '../../../../../test/support/entry-text.js';
import { startRestApp, type RestApp } from '../../../../../test/support/rest-app.js';

let rest: RestApp;

afterEach(() => rest.close());

describe('POST /blocks', () => {
  it('returns 202 with an acknowledgement, and mines nothing', async () => {
    rest = await startRestApp();
    const { status, json } = await rest.post('/blocks', { data: 'Hello' });
    expect(status).toBe(202);
    expect(json).toEqual({ id: expect.stringMatching(/^[0-9a-f]{64}$/), status: 'pending' });
    expect(rest.node.chain.tip.height).toBe(0);
    expect(entryText(rest.node.mempool.get(json.id))).toBe('Hello');
  });

  it('accepts 1 and 16384 bytes, and stores the same string twice as two entries', async () => {
    rest = await startRestApp();
    for (const data of ['x', 'x', 'x'.repeat(16_384), '€'.repeat(5461)]) {
      expect((await rest.post('/blocks', { data })).status).toBe(202);
    }
    expect(new Set(rest.node.mempool.ids()).size).toBe(4);
  });

  it('accepts data of the maximum length with every character escaped', async () => {
    rest = await startRestApp();
    const body = `{"data":"${'\\u0001'.repeat(16_384)}"}`;
    expect((await rest.fetch('/blocks', { method: 'POST', body })).status).toBe(202);
  });

  it('returns 503 with Retry-After while the mempool is full', async () => {
    rest = await startRestApp({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '2' });
    for (let i = 0; i < 2; i++) expect((await rest.post('/blocks', { data: `entry ${i}` })).status).toBe(202);
    const { status, headers, json } = await rest.post('/blocks', { data: 'one too many' });
    expect(status).toBe(503);
    expect(headers.get('content-type')).toMatch(/^application\/problem\+json/);
    expect(Number(headers.get('retry-after'))).toBeGreaterThan(0);
    expect(json).toMatchObject({ code: 'mempool-full', retryAfterSeconds: Number(headers.get('retry-after')) });
    await rest.post('/mine');
    expect((await rest.post('/blocks', { data: 'room again' })).status).toBe(202);
  });
});

describe('GET /mempool', () => {
  it('returns totals and pages in order of arrival', async () => {
    rest = await startRestApp();
    for (let i = 0; i < 5; i++) await rest.post('/blocks', { data: `entry ${i}` });
    const all = (await rest.get('/mempool')).json;
    expect(all).toMatchObject({ transactions: 5, bytes: rest.node.mempool.bytes, offset: 0 });
    expect(all.entries.map(({ data }: { data: string }) => data)).toEqual(range5());
    expect(all.entries[0]).toEqual({
      id: expect.any(String),
      kind: 'data',
      data: 'entry 0',
      timestamp: expect.stringMatching(/Z$/),
      salt: expect.stringMatching(/^[0-9a-f]{32}$/),
    });
    const page = (await rest.get('/mempool?offset=3&limit=10')).json;
    expect(page).toMatchObject({ transactions: 5, offset: 3, entries: [{ data: 'entry 3' }, { data: 'entry 4' }] });
    expect((await rest.get('/mempool?offset=9')).json.entries).toEqual([]);
  });
});

function range5(): string[] {
  return [0, 1, 2, 3, 4].map((i) => `entry ${i}`);
}

describe('GET /transactions/:id', () => {
  it('follows an entry from pending to confirmed', async () => {
    rest = await startRestApp();
    const { id } = (await rest.post('/blocks', { data: 'Hello' })).json;
    const entry = {
      id,
      kind: 'data',
      final: null,
      data: 'Hello',
      timestamp: expect.any(String),
      salt: expect.any(String),
    };
    const pending = await rest.get(`/transactions/${id}`);
    expect(pending.json).toEqual({ ...entry, status: 'pending', block: null, confirmations: 0 });
    const [block] = (await rest.post('/mine', { blocks: 3 })).json.blocks;
    const confirmed = await rest.get(`/transactions/${id.toUpperCase()}`);
    expect(confirmed.json).toEqual({ ...entry, status: 'confirmed', block, confirmations: 3 });
    expect((await rest.get('/mempool')).json.transactions).toBe(0);
  });

  it('explains that a coinbase is found through its block', async () => {
    rest = await startRestApp();
    await rest.post('/mine');
    const [coinbase] = (await rest.get('/blocks/1')).json.transactions;
    const { status, json } = await rest.get(`/transactions/${coinbase.id}`);
    expect(status).toBe(404);
    expect(json.detail).toMatch(/a coinbase is found in its block/);
  });
});

describe('POST /blocks with a list', () => {
  it('stores all entries in one commit and returns their ids in order', async () => {
    rest = await startRestApp();
    const data = Array.from({ length: 1_000 }, (_, index) => `entry ${index}`);
    const { status, json } = await rest.post('/blocks', { data });
    expect(status).toBe(202);
    expect(json).toEqual({ ids: rest.node.mempool.ids(), status: 'pending' });
    expect(rest.node.mempool.list(0, 2_000).map(entryText)).toEqual(data);
    expect((await rest.get('/metrics')).text).toMatch(/minichain_mempool_commit_transactions_count\S* 1\n/);
  });

  it('creates one entry per item, even for equal items', async () => {
    rest = await startRestApp();
    const { ids } = (await rest.post('/blocks', { data: ['same', 'same'] })).json;
    expect(new Set(ids).size).toBe(2);
  });

  it('accepts a mix of strings, signed entries and entries with their own timestamp and salt', async () => {
    rest = await startRestApp();
    const { genesis } = (await rest.get('/network')).json;
    const signed = Array.from({ length: 250 }, (_, at) => ({
      data: `signed ${at}`,
      signature: armourOf(`signed ${at}`, genesis),
    }));
    const own = { data: 'own', timestamp: 5, salt: '05' };
    const body = { data: ['plain', own, ...signed], timestamp: 1, salt: '01' };
    const { status, json } = await rest.post('/blocks', body);
    expect([status, json.ids.length]).toEqual([202, 252]);
    const [plain, second, third] = rest.node.mempool.list(0, 3).map(({ id }) => id);
    expect(json.ids.slice(0, 3)).toEqual([plain, second, third]);
    expect((await rest.get(`/transactions/${plain}`)).json).toMatchObject({ data: 'plain', salt: '01' });
    expect((await rest.get(`/transactions/${second}`)).json).toMatchObject({ data: 'own', salt: '05' });
    expect((await rest.get(`/transactions/${third}`)).json).toMatchObject({ data: 'signed 0', kind: 'signed' });
    expect((await rest.post('/blocks', body)).json).toEqual({ ...json, knownIds: json.ids.slice(2) });
    expect(rest.node.mempool.size).toBe(252);
  });

  it.each([
    ['a wrong signature', (g: string) => ({ data: 'x', signature: armourOf('y', g) }), 'bad-sig', /^data\.1: /],
    [
      'a signature for another network',
      () => ({ data: 'x', signature: armourOf('x', 'ab'.repeat(32)) }),
      'wrong-namespace',
      /^data\.1\.signature: it was made for another network/,
    ],
    [
      'a signature with a timestamp',
      (g: string) => ({ data: 'x', timestamp: 1, signature: armourOf('x', g) }),
      'invalid-request',
      /^data\.1\.timestamp: expected none with a signature/,
    ],
    [
      'a list in a list',
      () => ({ data: ['x'] }),
      'invalid-request',
      /^data\.1\.data: expected a string, got an array$/,
    ],
    ['an unknown key', () => ({ data: 'x', to: 'me' }), 'invalid-request', /^data\.1: unknown key "to"/],
  ])('rejects %s, and stores nothing', async (_name, itemOf, code, detail) => {
    rest = await startRestApp();
    const { genesis } = (await rest.get('/network')).json;
    const { json } = await rest.post('/blocks', { data: ['good', itemOf(genesis)] });
    expect(json).toMatchObject({ code, detail: expect.stringMatching(detail) });
    expect(rest.node.mempool.size).toBe(0);
  });

  it.each([
    ['none', [], 400, 'invalid-request', /^data: expected a list of 1 to 1000 strings, got 0$/],
    [
      'too many items',
      Array(1_001).fill('x'),
      400,
      'invalid-request',
      /^data: expected a list of 1 to 1000 strings, got 1001$/,
    ],
    ['a number', ['a', 'b', 7], 400, 'invalid-request', /^data\.2: expected a string, got the number 7$/],
    ['a list', ['a', ['b']], 400, 'invalid-request', /^data\.1: expected a string, got an array$/],
    ['an empty string', ['a', 'b', 'c', ''], 400, 'bad-txn-data-empty', /^data\.3: data is empty/],
    [
      'a string that is too long',
      ['a', 'x'.repeat(16_385)],
      413,
      'bad-txn-data-length',
      /^data\.1: data has 16385 bytes/,
    ],
  ])('rejects %s, and stores nothing', async (_name, data, status, code, detail) => {
    rest = await startRestApp();
    const response = await rest.post('/blocks', { data });
    expect(response.json).toMatchObject({ status, code, detail: expect.stringMatching(detail) });
    expect(rest.node.mempool.size).toBe(0);
  });

  it('stores nothing if the whole list does not fit', async () => {
    rest = await startRestApp({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '3' });
    await rest.post('/blocks', { data: 'first' });
    const { json, headers } = await rest.post('/blocks', { data: ['a', 'b', 'c'] });
    expect(json).toMatchObject({
      status: 503,
      code: 'mempool-full',
      detail: expect.stringMatching(/no space for 3 more/),
    });
    expect(headers.get('retry-after')).not.toBeNull();
    expect(rest.node.mempool.size).toBe(1);
    expect((await rest.post('/blocks', { data: ['a', 'b'] })).status).toBe(202);
  });
});

it('POST /blocks accepts a text that looks like a JSON key', async () => {
  rest = await startRestApp();
  const data = '"data": "data":';
  const { status, json } = await rest.post('/blocks', { data });
  expect(status).toBe(202);
  expect((await rest.get(`/transactions/${json.id}`)).json.data).toBe(data);
});

describe('POST /blocks with timestamp and salt', () => {
  const choices = { timestamp: '2026-02-03T04:05:06.789Z', salt: 'AB'.repeat(17) };

  it('yields the same entry when posted again, whether it is pending or confirmed', async () => {
    rest = await startRestApp();
    const { id } = (await rest.post('/blocks', { data: 'Hello', ...choices })).json;
    expect((await rest.get(`/transactions/${id}`)).json).toMatchObject({
      data: 'Hello',
      timestamp: choices.timestamp,
      salt: 'ab'.repeat(17),
    });
    const again = await rest.post('/blocks', { data: 'Hello', ...choices, timestamp: Date.parse(choices.timestamp) });
    expect([again.status, again.json]).toEqual([202, { id, status: 'pending' }]);
    expect(rest.node.mempool.size).toBe(1);
    await rest.post('/mine');
    const mined = await rest.post('/blocks', { data: 'Hello', ...choices });
    expect([mined.status, mined.json]).toEqual([202, { id, status: 'confirmed' }]);
    const list = await rest.post('/blocks', { data: ['Hello', 'new', 'new'], ...choices });
    expect(list.json).toMatchObject({ status: 'pending', ids: [id, expect.anything(), expect.anything()] });
    expect(list.json.ids[1]).toBe(list.json.ids[2]);
    expect(rest.node.mempool.size).toBe(1);
  });

  it('yields the same entry for concurrent requests, even if the mempool is full', async () => {
    rest = await startRestApp({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '1' });
    const responses = await Promise.all(
      Array.from({ length: 20 }, () => rest.post('/blocks', { data: 'x', ...choices })),
    );
    expect(new Set(responses.map(({ status, json }) => `${status} ${json.id}`)).size).toBe(1);
    expect(responses[0]!.status).toBe(202);
  });

  it('marks the entry as acknowledged even if a peer sent it first', async () => {
    rest = await startRestApp();
    const { mempool } = rest.node;
    const timestampMs = Date.parse(choices.timestamp);
    const entry = encodeDataTransaction('shared', timestampMs, Buffer.from(choices.salt, 'hex'));
    await mempool.acceptFromPeer([entry], 'peer');
    expect(mempool.acknowledgedCount).toBe(0);
    expect((await rest.post('/blocks', { data: 'shared', ...choices })).json.id).toBe(entry.id);
    expect(mempool.acknowledgedCount).toBe(1);
  });

  it('accepts the earliest and latest timestamps, and salts of every length', async () => {
    rest = await startRestApp();
    for (const timestamp of [0, '1970-01-01T00:00:00Z', 253_402_300_799_999, '9999-12-31T23:59:59.999Z']) {
      const { json } = await rest.post('/blocks', { data: 'x', timestamp });
      const shown = (await rest.get(`/transactions/${json.id}`)).json.timestamp;
      expect(Date.parse(shown)).toBe(typeof timestamp === 'number' ? timestamp : Date.parse(timestamp));
    }
    for (let length = 0; length <= 32; length++) {
      const { status } = await rest.post('/blocks', { data: 'x', salt: '0f'.repeat(length) });
      expect([length, status]).toEqual([length, 202]);
    }
  });

  it.each([
    [{ timestamp: 253_402_300_800_000 }, 400, /^timestamp: expected a time .* got the number 253402300800000$/],
    [{ timestamp: '+010000-01-01T00:00:00.000Z' }, 400, /^timestamp: expected a time .*to 9999-12-31T23:59:59.999Z/],
    [{ timestamp: -1 }, 400, /^timestamp: /],
    [{ timestamp: 1.5 }, 400, /^timestamp: /],
    [{ timestamp: 1e300 }, 400, /^timestamp: /],
    [{ timestamp: '1969-12-31T23:59:59.999Z' }, 400, /^timestamp: /],
    [{ timestamp: '2026-02-30T00:00:00.000Z' }, 400, /^timestamp: /],
    [{ timestamp: '2026-01-01' }, 400, /^timestamp: /],
    [{ timestamp: '2026-01-01T00:00:00' }, 400, /^timestamp: /],
    [{ timestamp: null }, 400, /^timestamp: .*got null$/],
    [{ salt: '0' }, 400, /^salt: expected a salt of 0 to 32 bytes as hex digits, two for each byte, got "0"$/],
    [{ salt: 'ab'.repeat(33) }, 400, /^salt: /],
    [{ salt: 'xy' }, 400, /^salt: /],
    [{ salt: 7 }, 400, /^salt: /],
    // This transaction is exactly 64 bytes long: 9 bytes before the salt, 2 length bytes, 16 bytes of salt and 37 of
    // data.
    [{ data: 'y'.repeat(37), salt: 'ab'.repeat(16) }, 422, /exactly 64 bytes.*a salt of another length/],
  ])('rejects %j', async (wrong, status, detail) => {
    rest = await startRestApp();
    const response = await rest.post('/blocks', { data: 'x', ...wrong });
    expect(response.json).toMatchObject({ status, detail: expect.stringMatching(detail) });
    expect(rest.node.mempool.size).toBe(0);
  });
});
