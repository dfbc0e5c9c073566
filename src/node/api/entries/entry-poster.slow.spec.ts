import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { memberFolder, writeMembers } from '../../../../test/support/members.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { checkSignature } from '../../../consensus/transaction.js';
import { systemClock } from '../../base/common/time/clock.js';
import { DATABASE } from '../../base/common/injection-keys.js';
import type { Database } from '../../base/storage/database.js';
import { Tokens, digestOf } from '../tokens/tokens.js';
import { EntryPoster } from './entry-poster.js';
import { IdempotencyStore } from './idempotency.store.js';

const [SHOP, ROTATED, SIGNER] = ['a1'.repeat(16), 'b2'.repeat(16), 'c3'.repeat(16)];
const SIGNER_LINE = `app ${SIGNER} key=app/key\n`;
const DAY_MS = 86_400_000;
let directory: string;
let rest: RestApp;

const start = (env: Record<string, string> = {}) =>
  startRestApp({ MINICHAIN_HTTP_WRITE_TOKENS_FILE: join(directory, 'tokens.txt'), ...env });
const writeTokens = (text: string) => writeFileSync(join(directory, 'tokens.txt'), text, { mode: 0o600 });
const post = (key: string, data: unknown, token = SHOP, path = '/blocks') =>
  rest.post(path, { data }, { authorization: `Bearer ${token}`, 'idempotency-key': key });
const mine = () => rest.post('/mine', {}, { authorization: `Bearer ${SIGNER}` });
const pending = () => rest.node.mempool.list(0, Infinity);
const database = () => rest.node.app.get<Database>(DATABASE);

async function restart(env: Record<string, string>): Promise<void> {
  const next = await start(env);
  await rest.close();
  rest = next;
}

function storeTexts(
  texts: string[],
  key?: string,
  token = SIGNER,
  caller = new AbortController().signal,
): Promise<string[]> {
  const { app } = rest.node;
  const retry = key === undefined ? undefined : { key, digest: Buffer.alloc(32) };
  return app.get(EntryPoster).storeTexts(texts, { holder: app.get(Tokens).find(digestOf(token)), caller, retry });
}

beforeEach(async () => {
  directory = temporaryDirectory();
  memberFolder(directory, 'app');
  writeTokens(`shop ${SHOP} 1000\nshop ${ROTATED} 1000\n${SIGNER_LINE}`);
  rest = await start({ MINICHAIN_NODE_DATA_DIR: join(directory, 'data') });
});
afterEach(() => rest.close());

describe('Idempotency-Key', () => {
  it.each([
    ['one entry', 'x'.repeat(900)],
    ['a list', ['x'.repeat(400), 'x'.repeat(400)]],
  ])('stores and charges %s once', async (_, data) => {
    const [first, ...others] = await Promise.all([post('k', data), post('"k"', data), post('k', data, ROTATED)]);
    for (const other of others) expect(other).toMatchObject({ status: 202, json: first.json });
    expect(pending()).toHaveLength([data].flat().length);
    await mine();
    const json = { ...first.json, status: 'confirmed' };
    expect(await post('k', data)).toMatchObject({ status: 202, json });
    expect(await post('k', data, SHOP, '/blocks?wait=confirmed')).toMatchObject({ status: 200, json });
  });

  it('works with NDJSON and without tokens', async () => {
    await rest.close();
    rest = await startRestApp();
    const init = {
      method: 'POST',
      body: '{"a":1}\n{"a":1}\n',
      headers: { 'content-type': 'application/x-ndjson', 'idempotency-key': 'k' },
    };
    const send = async () => (await fetch(`http://127.0.0.1:${rest.port}/blocks`, init)).text();
    expect(await send()).toBe(await send());
    expect(pending()).toHaveLength(2);
  });

  it('refuses a malformed key, and another body from the same token', async () => {
    for (const key of ['', '""', 'é', 'k'.repeat(256)]) expect((await post(key, 'a')).status).toBe(400);
    await post('k', 'a');
    expect(await post('k', ['a'])).toMatchObject({ status: 422, json: { code: 'idempotency-key-reused' } });
    await post('k', 'b', SIGNER);
    expect(pending()).toMatchObject([{ data: 'a' }, { data: 'b', kind: 'data' }]);
  });

  it('is on disk with the response, works in a full mempool, and is not used up by a refusal', async () => {
    const { json } = await post('k', 'a');
    cpSync(join(directory, 'data'), join(directory, 'crashed'), { recursive: true });
    await restart({ MINICHAIN_NODE_DATA_DIR: join(directory, 'crashed'), MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '1' });
    expect(await post('k', 'a')).toMatchObject({ status: 202, json });
    expect([(await post('new', 'b')).status, (await post('new', 'b'.repeat(999))).status]).toEqual([503, 429]);
    await mine();
    expect((await post('new', 'c')).status).toBe(202);
  });

  it('is saved with the entries or not at all', async () => {
    const { mempool } = rest.node;
    let isInTransaction = false;
    await mempool.post([mempool.maker.make('a')], () => void (isInTransaction = database().inTransaction));
    expect(isInTransaction).toBe(true);
  });

  it('lasts 24 hours whatever the system clock does, and is pruned in steps', () => {
    let [nowMs, monotonicMs] = [100 * DAY_MS, 0];
    const open = () =>
      new IdempotencyStore(database(), { ...systemClock, nowMs: () => nowMs, monotonicMs: () => monotonicMs });
    const request = { digest: Buffer.alloc(32), ids: [] };
    let store = open();
    for (let n = 0; n < 20; n++, nowMs += DAY_MS) store.save(Buffer.of(n), request);
    nowMs = 0;
    store = open();
    monotonicMs = DAY_MS;
    expect(store.find(Buffer.of(0))).toEqual(request);
    monotonicMs += 1;
    expect(store.find(Buffer.of(19))).toBeUndefined();
    store.save(Buffer.of(19), request);
    expect(database().prepare('SELECT count(*) FROM idempotency_keys').pluck().get()).toBe(12);
  });
});

describe('storeTexts', () => {
  const unusable = { status: 503, code: 'signing-key-unusable' };
  const untilWarned = (text: string) => waitFor('the node warns', () => rest.health.warnings().join().includes(text));

  it('signs in the order of the calls, without repeats and abandoned calls', async () => {
    const many = Array.from({ length: 500 }, (_, n) => `record ${n}`);
    const calls = [
      storeTexts(many, 'k'),
      storeTexts(['again'], 'k'),
      storeTexts(['left'], 'l', SIGNER, AbortSignal.abort()),
      storeTexts(['last']),
    ];
    const results = await Promise.allSettled(calls);
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected', 'fulfilled']);
    expect(pending()).toMatchObject([...many, 'last'].map((data) => ({ data, kind: 'signed' })));
    for (const entry of pending()) checkSignature(entry, rest.node.chain.genesis.hash);
  });

  it('stores nothing of a refused call', async () => {
    await restart({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '2' });
    await expect(storeTexts(['a', 'b', 'c'])).rejects.toThrow('mempool is full');
    await expect(storeTexts(['a', 'x'.repeat(990)], 'k', SHOP)).rejects.toMatchObject({ status: 429 });
    await expect(storeTexts(['a', 'minichain witness: x'])).rejects.toThrow('not signed');
    expect(pending()).toEqual([]);
  });

  it('refuses records while the key is missing, and still revokes other tokens', async () => {
    rmSync(join(directory, 'app/key'));
    writeTokens(SIGNER_LINE);
    await untilWarned('of the token "app"');
    await expect(storeTexts(['a'])).rejects.toMatchObject(unusable);
    expect((await post('k', 'a')).status).toBe(401);
    memberFolder(directory, 'app');
    await waitFor('the key is read again', () => !rest.health.warnings().join().includes('"app"'));
    await storeTexts(['a']);
  });

  it("never signs with a member's key", async () => {
    const env = { MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['acme']) };
    await restart(env);
    await storeTexts(['before']);
    writeMembers(directory, ['acme', 'app']);
    await untilWarned("is a member's key");
    await expect(storeTexts(['after'])).rejects.toMatchObject(unusable);
    await expect(start(env)).rejects.toThrow("is a member's key");
  });
});
