import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { begin, run, serve, type Reply } from '../../../test/support/cli-rig.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { waitFor } from '../../../test/support/wait.js';
import { prepareEntry } from '../../client/prepare-entry.js';
import { readLines } from './read-lines.js';

async function start(env: Record<string, string> = {}): Promise<{ app: RestApp; argv: string[] }> {
  const app = await startRestApp(env);
  onTestFinished(() => app.close());
  return { app, argv: ['submit', '--url', `http://127.0.0.1:${app.port}`, '--lines'] };
}

async function pending(app: RestApp): Promise<string[]> {
  const { entries } = JSON.parse((await app.get('/mempool?limit=1000')).text) as { entries: { data: string }[] };
  return entries.map(({ data }) => data);
}

it('posts valid lines, reports invalid ones, and warns once about keys', async () => {
  const { app, argv } = await start();
  const stdin = Buffer.from(`a\r\na\n\n${'x'.repeat(16_385)}\n\xff\n{"key":1}\n{"key":1}\nb\0`, 'latin1');
  const { code, out, err } = await run(argv, { stdin });
  expect([code, out]).toEqual([5, '5 lines posted\n']);
  expect(err.match(/line \d+( skipped)?/g)).toEqual(['line 4 skipped', 'line 5 skipped', 'line 6']);
  expect(await pending(app)).toEqual(['a', 'a', '{"key":1}', '{"key":1}', 'b\0']);
});

it('wraps keyed lines, and skips one that is too long only when wrapped', async () => {
  const { app, argv } = await start();
  const { code, err } = await run([...argv, '--under', 'k'], { stdin: `a\n${'"'.repeat(9_000)}\na\n` });
  expect([code, err]).toEqual([5, expect.stringContaining('line 2 skipped: wrapped in JSON')]);
  expect((await pending(app)).map((data): unknown => JSON.parse(data))).toMatchObject([
    { key: 'k', seq: 1, line: 'a' },
    { key: 'k', seq: 3, line: 'a' },
  ]);
});

it('splits batches for a node with a small body limit', async () => {
  const { app, argv } = await start({ MINICHAIN_HTTP_BODY_LIMIT_BYTES: '1024' });
  const lines = Array.from({ length: 50 }, (_, index) => `line ${index}`);
  const { code, err } = await run(argv, { stdin: ['x'.repeat(2_000), ...lines].join('\n') });
  expect([code, err]).toEqual([5, expect.stringContaining('line 1 skipped: the node refused')]);
  expect(await pending(app)).toEqual(lines);
});

it('waits for a mempool that is smaller than the batch', async () => {
  const { app, argv } = await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '3' });
  const running = begin(argv, { stdin: '1\n2\n3\n4\n5\n' });
  await waitFor('the report', () => running.err.includes('mempool-full'));
  expect(await pending(app)).toEqual(['1', '2', '3']);
  await app.post('/mine', { blocks: 1 });
  expect(await running.code).toBe(0);
  expect(await pending(app)).toEqual(['4', '5']);
});

it('reports an exhausted quota, and resends the same entry', async () => {
  const bodies: string[] = [];
  const post = (body: string): Reply => {
    if (bodies.push(body) === 1) {
      return { status: 429, headers: { 'retry-after': '1' }, body: { code: 'quota-exceeded', detail: 'over quota' } };
    }
    const [{ data, timestamp, salt }] = (
      JSON.parse(body) as { data: [{ data: string; timestamp: number; salt: string }] }
    ).data;
    const { id } = prepareEntry(data, { timestampMs: timestamp, salt: Buffer.from(salt, 'hex') });
    return { status: 202, body: { ids: [id], status: 'pending' } };
  };
  const { code, err } = await run(['submit', '--lines', '--url', await serve({ 'POST /blocks': post })], {
    stdin: 'a',
  });
  expect([code, err]).toEqual([0, expect.stringMatching(/quota-exceeded.*trying again/)]);
  expect(bodies).toEqual([bodies[0], bodies[0]]);
});

it('fails on a wrong token, and on --wait final without members', async () => {
  const { app, argv } = await start({ MINICHAIN_HTTP_WRITE_TOKEN: 'a-long-enough-write-token' });
  const refused = await run([...argv, '--token', 'wrong'], { stdin: 'a\n' });
  expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(/401.*nothing from line 1 on was posted/)]);
  const final = await run([...argv, '--token', 'a-long-enough-write-token', '--wait', 'final'], { stdin: 'a\n' });
  expect([final.code, final.err]).toEqual([1, expect.stringContaining('no members')]);
  expect(await pending(app)).toEqual([]);
});

it.each([
  [['--lines', 'text']],
  [['--lines', '--wait', 'soon']],
  [['--lines', '--timeout', '5']],
  [['--lines', '--under', '']],
  [['--lines', '--under', 'minichain/x']],
  [['text', '--under', 'k']],
])('refuses submit %j', async (options) => {
  expect((await run(['submit', '--url', await serve({}), ...options])).code).toBe(2);
});

it('blocks the writer while a batch is in progress, and yields buffered lines after a stop', async () => {
  const input = new PassThrough();
  const stop = new AbortController();
  const batches = readLines(input, stop.signal);
  input.write('a\n');
  await batches.next();
  input.write('b\n');
  expect(input.write(Buffer.alloc(1_000_000, '\n'))).toBe(false);
  stop.abort();
  const [first] = (await batches.next()).value as Iterable<unknown>;
  expect(first).toMatchObject({ text: 'b' });
  await expect(batches.next()).rejects.toThrow('stopped before the end of the input');
});
