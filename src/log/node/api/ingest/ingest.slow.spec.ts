import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { field, otlpJson, otlpProtobuf } from '../../../../../test/support/otlp.js';
import { GZIP, JSON_TYPE, PROTOBUF, useIngestNode } from '../../../../../test/support/ingest-rig.js';
import { needOf } from '../../../../../test/support/programs.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { checkSignature } from '../../../../consensus/transaction.js';
import { DATABASE } from '../../../../node/base/common/injection-keys.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { MAX_BODY_BYTES, MAX_RECORDS, MAX_VALUES } from './limits.js';

const keygen = needOf('ssh-keygen');

const { send, shared } = useIngestNode();

async function start(env = {}) {
  const rest = await startRestApp(env);
  onTestFinished(() => rest.close());
  return rest;
}

describe('POST /ingest', () => {
  it('reports refused batches to the operator, keeps Retry-After short, and takes a token under any host name', async () => {
    const file = join(temporaryDirectory(), 'tokens');
    const [app, viewer] = ['5f0c1d9e7a2b48c6b3e1f4a7d8902c55', '6e1d2c8f7a2b48c6b3e1f4a7d8902c66'];
    writeFileSync(file, `app ${app} 1kB\nviewer ${viewer} scope=read\n`, { mode: 0o600 });
    const rest = await start({ MINICHAIN_HTTP_WRITE_TOKENS_FILE: file });
    const post = (url: string, token: string, payload = 'SECRET') =>
      rest.node.app.inject({
        method: 'POST',
        url,
        payload,
        headers: { authorization: `Bearer ${token}`, host: 'log.example.com' },
      });
    expect((await post('/ingest', app)).statusCode).toBe(200);
    const { headers, body } = await post('/ingest', app, 'SECRET'.repeat(200));
    expect(Number(headers['retry-after'])).toBeLessThanOrEqual(5);
    expect(body).toContain('only a higher quota helps');
    await post('/ingest', viewer);
    await post('/ingest', 'SECRET');
    await post('/v1/logs', app, '{"SECRET":"\\x"}');
    await post('/ingest?records=..SECRET', app);
    await post('/v1/logs/SECRET', app, '{}');
    expect(rest.logged.flatMap(({ msg }) => /^Refused a batch from (.*? \d{3}) /.exec(String(msg))?.[1] ?? [])).toEqual(
      [
        'the token "app" with 429',
        'the token "viewer" with 403',
        '127.0.0.1 with 401',
        'the token "app" with 400',
        'the token "app" with 400',
        '127.0.0.1 with 404',
      ],
    );
    expect(JSON.stringify(rest.logged)).not.toMatch(new RegExp(`SECRET|${app}|${viewer}`));
    expect((await rest.fetch('/metrics')).text).toMatch(/^minichain_batches_refused_total\{kind="permanent".* 5$/m);
  });

  it.each([
    ['k?key-field=id', '{"ID":1}\ntext', ['k', 'k'], 'no record has the key-field "id"'],
    ['k?key-field=a%0Ab%C2%9B%E2%80%AE', '{}', ['k'], 'no record has the key-field "a\\nb\uFFFD\uFFFD"'],
    ['k?key-field=t[].id', '{"t":[{"ID":1}]}', ['k'], 'no record has the key-field "t[].id"'],
    ['k?key-field=t.id', '{"t":{"id":1}}\n{"t":[{"id":2}]}', [['k', '1'], 'k'], '"t.id" meets a list'],
    ['k?key-prefix=p', '{}', ['k'], 'no effect without key-field'],
    ['k/v1/logs', '{}', ['k/v1/logs'], 'logs_endpoint'],
  ])('keeps the keys of /ingest/%s, and warns', async (url, body, expected, warning) => {
    const { keys, json } = await send(`/ingest/${url}`, body, {}, await start());
    expect([keys, json.warning]).toEqual([expected, expect.stringContaining(warning)]);
  });

  it('stores every record, and warns, if their copies can never fit', async () => {
    const rest = await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '3' });
    const { stored, json } = await send('/ingest/k?key-field=id', '{"id":[1,2,3,4,5,6,7,8]}\n'.repeat(2), {}, rest);
    expect([stored.map(({ seq }) => seq), json.warning]).toEqual([
      [1, 1, 2],
      expect.stringContaining('smaller batches'),
    ]);
  });

  it.each([
    ['a reserved key', '/ingest/minichain/x', 'a', {}, 400],
    ['a reserved prefix', '/ingest?key-field=a&key-prefix=minichain/', 'a', {}, 400],
    ['too few prefixes', '/ingest?key-field=a&key-field=b&key-prefix=x', 'a', {}, 400],
    ['an unknown goal', '/ingest?wait=finale', 'a', {}, 400],
    ['a wait for finality without members', '/ingest?wait=final', 'a', {}, 409],
    ['broken gzip', '/ingest', gzipSync('a\nb').subarray(0, -5), GZIP, 400],
    ['another origin', '/ingest', 'a', { origin: 'https://example.org' }, 403],
    ['a long body', '/ingest', Buffer.alloc(MAX_BODY_BYTES + 1), {}, 413],
    ['a body that expands too far', '/ingest', gzipSync(Buffer.alloc(MAX_BODY_BYTES + 1)), GZIP, 413],
    ['too many lines', '/ingest', 'a\n'.repeat(MAX_RECORDS + 1), {}, 413],
    ['zstd', '/ingest', 'a', { 'content-encoding': 'zstd' }, 415],
    ['protobuf', '/ingest', otlpProtobuf('a'), PROTOBUF, 415],
  ])('refuses %s', async (_, path, body, headers, status) => {
    expect(await send(path, body, headers)).toMatchObject({ status, stored: [] });
  });

  it('asks for a retry only if the request can ever fit, and recognises a repeat', async () => {
    const rest = await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '3' });
    const once = { 'idempotency-key': 'a' };
    expect((await send('/ingest/k', 'a\nb', once, rest)).lines).toEqual(['a', 'b']);
    expect(await send('/ingest/k', 'a\nb', once, rest)).toMatchObject({ json: { records: 2 }, stored: [] });
    expect((await send('/ingest/other', 'a\nb', once, rest)).status).toBe(422);
    const full = await send('/ingest', 'c\nd', {}, rest);
    expect([full.status, full.headers.has('retry-after'), full.stored]).toEqual([503, true, []]);
    expect((await send('/ingest', 'c\nd\ne\nf', {}, rest)).status).toBe(413);
  });

  it('bounds the memory of unfinished uploads, and frees it when they break off', { timeout: 60_000 }, async () => {
    const uploads = Array.from({ length: 2 }, () =>
      request(`http://127.0.0.1:${shared().port}/ingest`, { method: 'POST' }),
    );
    for (const upload of uploads) upload.on('error', () => {}).write(Buffer.alloc(MAX_BODY_BYTES - 1_000));
    await vi.waitFor(async () => expect((await send('/ingest', '\n')).json.code).toBe('ingest-busy'), 20_000);
    for (const upload of uploads) upload.destroy();
    await vi.waitFor(async () => expect((await send('/ingest', '\n')).status).toBe(200), 20_000);
    expect(shared().logged.filter(({ msg }) => msg === 'request failed')).toEqual([]);
  });

  it.skipIf(keygen.isMissing)(`signs equal records separately, within the quota${keygen.note}`, async () => {
    const dir = temporaryDirectory();
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(dir, 'app')]);
    const token = '5f0c1d9e7a2b48c6b3e1f4a7d8902c55';
    writeFileSync(join(dir, 'tokens'), `app ${token} 1kB key=app\n`, { mode: 0o600 });
    const rest = await start({ MINICHAIN_HTTP_WRITE_TOKENS_FILE: join(dir, 'tokens') });
    const headers = { authorization: `Bearer ${token}` };
    for (const body of ['a\na', 'a']) await send('/ingest', body, headers, rest);
    await send('/v1/logs', otlpProtobuf('a'), headers, rest);
    const entries = rest.node.mempool.list(0, 10);
    expect(entries.map(({ kind }) => kind)).toEqual(Array(4).fill('signed'));
    for (const entry of entries) checkSignature(entry, rest.node.chain.params.genesis.hash);
    expect(await send('/ingest', 'a\na\na', headers, rest)).toMatchObject({ status: 429, stored: [] });
  });
});

it.each([
  ['/ingest', 'a\nb', ''],
  ['/v1/logs', otlpJson([{}, {}]), '{}'],
])('answers 200 to a wait on %s only at its goal, also in a repeat', async (path, body, empty) => {
  const rest = await start();
  const once = { 'idempotency-key': 'a' };
  expect((await send(`${path}?wait=1&timeoutMs=0`, body, {}, rest)).status).toBe(202);
  expect((await send(path, body, once, rest)).status).toBe(200);
  expect(await send(`${path}?wait=1&timeoutMs=0`, body, once, rest)).toMatchObject({ status: 202, stored: [] });
  const waiting = send(`${path}?wait=1`, body, {}, rest);
  await vi.waitFor(() => expect(rest.node.mempool.size).toBe(6), 20_000);
  await rest.post('/mine', { blocks: 1 });
  expect((await waiting).status).toBe(200);
  expect((await send(`${path}?wait=1`, body, once, rest)).status).toBe(200);
  expect((await send(`${path}?wait=1`, empty, {}, rest)).status).toBe(200);
});

describe('POST /v1/logs', () => {
  it.each([
    ['cut protobuf', otlpProtobuf('a', 'b').subarray(0, -1), 400],
    ['another format', '{"message":"a"}', 400],
    ['records without a scope', '{"resourceLogs":[{"logRecords":[{}]}]}', 400],
    ['a record in the place of a scope', '{"resourceLogs":[{"scopeLogs":[{"text":"a"}]}]}', 400],
    ['records inside the scope', '{"resourceLogs":[{"scopeLogs":[{"scope":{"logRecords":[{}]}}]}]}', 400],
    ['records beside good ones', otlpJson([{}]).replace('{', '{"log_records":[{}],'), 400],
    ['a bad record after a good one', otlpJson([{}, 7]), 400],
    ['too many protobuf values', Buffer.alloc(2 * MAX_VALUES + 2, field(1)), 413],
    ['too many JSON values', `{"resourceLogs":[${'{},'.repeat(MAX_VALUES)}{}]}`, 413],
  ])('refuses %s', async (_, body, status) => {
    expect(await send('/v1/logs', body)).toMatchObject({ status, stored: [] });
  });

  it('reports a full disk as a Status that senders retry', async () => {
    const rest = await start();
    rest.node.app.get<Database>(DATABASE).pragma('max_page_count = 1');
    const long = 'x'.repeat(200_000);
    const json = await send('/v1/logs', otlpJson([{ body: { stringValue: long } }]), JSON_TYPE, rest);
    expect(json).toMatchObject({ status: 503, json: { message: expect.stringContaining('disk-full') }, stored: [] });
    const { text, headers } = await send('/v1/logs', otlpProtobuf(long), PROTOBUF, rest);
    expect([text, headers.get('retry-after')]).toEqual([field(2, json.json.message).toString(), '5']);
  });
});
