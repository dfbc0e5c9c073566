import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, renameSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { attribute, otlpJson } from '../../../../../test/support/otlp.js';
import { entryText } from '../../../../../test/support/entry-text.js';
import { namesBesideMarker } from '../../../../../test/support/private-files.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { keyFileOf, testKey } from '../../../../../test/support/signing.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { identityOf, readPrivateEntry, readPrivateLine } from '../../../common/records/private-record.js';
import { fingerprintOf } from '../../../../consensus/ssh-signature.js';
import { DATABASE } from '../../../../node/base/common/injection-keys.js';
import { checkPrivateDir } from '../../../../node/base/log/private-dir.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { MAX_PRIVATE_BYTES } from './limits.js';

const TOKENS = { app: 'a'.repeat(32), admin: 'b'.repeat(32) };
const sha256 = (text: string) => createHash('sha256').update(text).digest();

async function start({ hasFolder = true, hasTokens = true, directory = temporaryDirectory() } = {}) {
  const folder = join(directory, 'private');
  writeFileSync(join(directory, 'key'), keyFileOf(testKey('app')), { mode: 0o600 });
  writeFileSync(
    join(directory, 'tokens'),
    `app ${TOKENS.app} 50kB scope=private key=key\nadmin ${TOKENS.admin} key=key\n`,
    { mode: 0o600 },
  );
  const rest = await startRestApp({
    MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '20',
    ...(hasTokens && { MINICHAIN_HTTP_WRITE_TOKENS_FILE: join(directory, 'tokens') }),
    ...(hasFolder && { MINICHAIN_NODE_PRIVATE_DIR: folder }),
  });
  onTestFinished(() => rest.close());
  const post = async (url: string, payload: string | Buffer, token = TOKENS.app, headers = {}) =>
    (
      await rest.node.app.inject({
        method: 'POST',
        url,
        payload,
        headers: { authorization: `Bearer ${token}`, ...headers },
      })
    ).statusCode;
  const files = () => namesBesideMarker(folder).map((name) => join(folder, name));
  const lines = () => files().flatMap((file) => readFileSync(file, 'utf8').split('\n').slice(0, -1));
  const entries = () =>
    rest.node.mempool
      .list(0, 99)
      .map((entry) =>
        readPrivateEntry(entryText(entry), entry.kind === 'signed' ? fingerprintOf(entry.publicKey) : null)!,
      );
  return { directory, entries, files, folder, lines, post, rest };
}

it('keeps texts in a file of the owner, and posts their signed hashes in the same order', async () => {
  const { entries, files, lines, post } = await start();
  const texts = ['same', 'same', 'ü"'.repeat(5_000), Buffer.of(0xe9)];
  await Promise.all(texts.map((text) => post('/private/ingest/app', text)));
  const records = lines().map((line) => readPrivateLine(line)!);
  expect(records.map(({ text, base64 }) => base64 ?? text)).toEqual([...texts.slice(0, 3), '6Q==']);
  expect(entries().map(identityOf)).toEqual(records.map(identityOf));
  expect(entries()[0]!.hash).toBe(sha256(`${lines()[0]}\n`).toString('hex'));
  expect(files().map((file) => statSync(file).mode & 0o777)).toEqual([0o600]);
});

it('keeps a text for each copy of a record, charges for each, and can wait', async () => {
  const { entries, lines, post } = await start();
  const url = '/private/ingest/app?key-field=id&wait=1&timeoutMs=0';
  const record = (length: number) => JSON.stringify({ id: [...Array(length).keys()], text: 'x'.repeat(15_000) });
  expect(await post(url, record(30))).toBe(429);
  expect(await post(url, record(10))).toBe(202);
  expect(entries().map(({ keys }) => keys.length)).toEqual([8, 3]);
  expect(lines().map((line) => identityOf(readPrivateLine(line)!))).toEqual(entries().map(identityOf));
});

it('lets only configured keys reach the database or the log', async () => {
  const { entries, post, rest } = await start();
  const record = { attributes: [attribute('minichain.key', 'MARKER'), attribute('account.id', '7')] };
  const service = attribute('service.name', 'MARKER');
  await post('/private/ingest/app?key-field=id', '{"key":"MARKER","id":7}');
  for (let repeat = 0; repeat < 2; repeat++)
    await post('/private/ingest', 'MARKER', TOKENS.app, { 'idempotency-key': 'k' });
  await post('/private/v1/logs/app?key-field=account.id', otlpJson([record], [service]));
  await post('/private/v1/logs', otlpJson([record], [service, attribute('minichain.key', 'shop')]));
  expect(await post('/private/v1/logs', otlpJson([record], [service]))).toBe(400);
  expect(await post('/private/ingest', 'other', TOKENS.app, { 'idempotency-key': 'k' })).toBe(422);
  expect(entries().map(({ keys }) => keys)).toEqual([['app', '7'], ['ingest'], ['app', '7'], ['shop']]);
  const database = rest.node.app.get<Database>(DATABASE).serialize();
  const traces = ['MARKER', sha256('app k'), sha256('15:/private/ingest13:["ingest",{}]6:MARKER'), entries()[0]!.hash];
  expect(traces.map((trace) => database.includes(trace))).toEqual([false, false, false, true]);
  expect(JSON.stringify(rest.logged)).not.toContain('MARKER');
});

it.each([
  ['shop/v1/logs', ['shop/v1/logs']],
  ['v1/logs', ['v1/logs']],
  ['shop?key-field=id/v1/logs', ['shop']],
  ['shop?key-field=id&key-prefix=account/v1/logs', ['shop', 'account/v1/logs7']],
])('names the right setting if an exporter has appended its path: %s', async (url, keys) => {
  const { entries, post, rest } = await start();
  await post(`/private/v1/logs/${url}`, otlpJson([{ attributes: [attribute('id', '7')] }]));
  expect(entries()[0]!.keys).toEqual(keys);
  expect(JSON.stringify(rest.logged)).toContain('OTEL_EXPORTER_OTLP_LOGS_ENDPOINT');
});

it('stores nothing with the wrong token, on the wrong route, or on a node that is not set up', async () => {
  const nodes = [await start(), await start({ hasTokens: false }), await start({ hasFolder: false })] as const;
  const [ready, open, unprepared] = nodes;
  for (const url of ['/ingest', '/ingest/private', '/v1/logs', '/blocks', '/history/proofs'])
    expect(await ready.post(url, '{"data":"a"}')).toBe(403);
  for (const url of ['/private/ingest', '/private/ingest/a', '/private/v1/logs', '/private/v1/logs/a']) {
    const body = otlpJson([{}]);
    expect([
      await ready.post(url, body, TOKENS.admin),
      await open.post(url, body),
      await unprepared.post(url, body),
    ]).toEqual([403, 403, 503]);
  }
  expect([...nodes.flatMap(({ entries }) => entries()), ...ready.files(), ...open.files()]).toEqual([]);
});

it('refuses a request whose records repeat a resource beyond the limit', async () => {
  const { files, post } = await start();
  const body = otlpJson(
    Array.from({ length: 17 }, () => ({})),
    [attribute('a', 'x'.repeat(MAX_PRIVATE_BYTES / 16))],
  );
  const before = files();
  expect([await post('/private/v1/logs/app', body), files()]).toEqual([413, before]);
});

it('charges the texts to the quota, and writes none for a refused request', async () => {
  const { lines, post } = await start();
  const statuses: number[] = [];
  for (const body of ['x'.repeat(30_000), 'y'.repeat(30_000), 'z\n'.repeat(20)])
    statuses.push(await post('/private/ingest', body));
  expect([statuses, lines().length]).toEqual([[200, 429, 503], 1]);
});

it("does not store the texts again with each retry while the database's disk is full", async () => {
  const { lines, post, rest } = await start();
  rest.node.app.get<Database>(DATABASE).pragma('max_page_count = 1');
  const url = `/private/ingest/${'k'.repeat(250)}`;
  for (let retry = 0; retry < 3; retry++) expect(await post(url, 'a\n'.repeat(20))).toBe(503);
  expect(lines()).toHaveLength(20);
});

it('posts nothing while the folder is gone, and continues when it is back', async () => {
  const { entries, files, folder, lines, post } = await start();
  await post('/private/ingest', 'a');
  renameSync(folder, `${folder}-away`);
  expect(await post('/private/ingest', 'b')).toBe(503);
  renameSync(`${folder}-away`, folder);
  await post('/private/ingest', 'c');
  expect([files().length, lines().length, entries().length]).toEqual([1, 2, 2]);
});

it('starts a new file if its file was moved', async () => {
  const { files, folder, lines, post } = await start();
  await post('/private/ingest', 'a');
  renameSync(files()[0]!, join(folder, 'moved'));
  await post('/private/ingest', 'b');
  expect([files().length, lines().length]).toEqual([2, 2]);
});

it('removes an unfinished line at the start, but leaves other files alone', async () => {
  const { directory, files, folder, lines, post } = await start();
  await post('/private/ingest', 'a');
  const [[file], [line]] = [files(), lines()];
  appendFileSync(file!, '{"salt":"'.padEnd(100_000, 'x'));
  writeFileSync(join(folder, 'notes.jsonl'), 'no line feed');
  await start({ directory });
  expect(files().map((path) => readFileSync(path, 'utf8'))).toEqual([`${line}\n`, 'no line feed']);
});

it('refuses a folder inside the data directory, also through a link', () => {
  const data = join(temporaryDirectory(), 'data');
  mkdirSync(data);
  symlinkSync(data, `${data}-link`);
  for (const inside of [data, `${data}/a`, `${data}-link/a`])
    expect(() => checkPrivateDir(inside, data)).toThrow('outside');
  expect(() => checkPrivateDir(`${data}-private`, data)).not.toThrow();
});
