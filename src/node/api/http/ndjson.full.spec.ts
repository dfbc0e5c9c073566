import { afterEach, beforeEach, expect, it } from 'vitest';
import { startRestApp, type Answer, type RestApp } from '../../../../test/support/rest-app.js';

let app: RestApp;
beforeEach(async () => {
  app = await startRestApp();
});
afterEach(() => app.close());

function post(body: string | Buffer<ArrayBuffer>, path = '/blocks', headers = {}): Promise<Answer> {
  const type = { 'content-type': 'Application/X-NDJSON; charset=utf-8' };
  return app.fetch(path, { method: 'POST', body, headers: { ...type, ...headers } });
}

async function pending(): Promise<string[]> {
  const { entries } = JSON.parse((await app.get('/mempool')).text) as { entries: { data: string }[] };
  return entries.map(({ data }) => data);
}

it('stores each line unchanged as a separate entry', async () => {
  expect((await post('\uFEFF{ "a": 1 }\r\n\nsame\nsame')).status).toBe(202);
  expect(await pending()).toEqual(['{ "a": 1 }', 'same', 'same']);
});

it.each(['{"a":"}{"}', '{a}{b}', '{\r"a":1}', '50%\r100%\n', '{"key":"a","b":NaN}', 'a\0b'])(
  'accepts the unusual line %j',
  async (body) => {
    await post(body);
    expect(await pending()).toEqual([body.trimEnd()]);
  },
);

it.each([
  [`a\n\n${'x'.repeat(16_385)}`, 413, 'bad-txn-data-length', 3],
  [Buffer.of(0x61, 0x0a, 0xff), 400, 'invalid-utf8', 2],
  ['a\n'.repeat(1_001), 413, 'too-many-lines', 1_001],
  [Buffer.from('first\nsecond\n', 'utf16le'), 400, 'invalid-utf8', 1],
  ['a\rb\r', 400, 'invalid-request', 1],
  ['a\n{"key":"a"}{"key":"b"}', 400, 'invalid-request', 2],
])('names the bad line and stores nothing (%#)', async (body, status, code, line) => {
  expect(JSON.parse((await post(body)).text)).toMatchObject({ status, code, line });
  expect(await pending()).toEqual([]);
});

it('refuses an empty body, and a page of another origin', async () => {
  expect((await post('')).status).toBe(400);
  expect((await post('\n')).status).toBe(400);
  expect((await post('a', '/blocks', { origin: 'https://other.example' })).status).toBe(403);
  expect(await pending()).toEqual([]);
});

it('waits for a block, while other routes still read JSON', async () => {
  const waiting = post('a\nb\n', '/blocks?wait=confirmed');
  await expect.poll(pending, { timeout: 20_000 }).toHaveLength(2);
  expect((await post('{"blocks":1}', '/mine')).status).toBeLessThan(300);
  expect(JSON.parse((await waiting).text)).toMatchObject({ status: 'confirmed', confirmations: 1 });
});

it('is in the OpenAPI document', async () => {
  const path = ['paths', '/blocks', 'post', 'requestBody', 'content', 'application/x-ndjson'];
  expect(JSON.parse((await app.get('/docs-json')).text)).toHaveProperty(path);
});
