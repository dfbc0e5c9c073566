import { execFile } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { run, serve } from '../../../../test/support/cli-rig.js';
import { entryText } from '../../../../test/support/entry-text.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { readPrivateLine } from '../../common/records/private-record.js';

async function start(settings: Record<string, string> = {}) {
  const directory = temporaryDirectory();
  const folder = join(directory, 'private');
  const env = {
    MINICHAIN_HTTP_WRITE_TOKENS_FILE: join(directory, 'tokens'),
    MINICHAIN_NODE_PRIVATE_DIR: folder,
    ...settings,
  };
  const add = async (scope: string) => (await run(['token', 'add', `${scope}-app`, '--scope', scope], { env })).out;
  const tokens = { private: await add('private'), write: await add('write') };
  const app = await startRestApp({ ...env, MINICHAIN_HTTP_REQUIRE_READ_TOKEN: 'true' });
  onTestFinished(() => app.close());
  const argv = (scope: keyof typeof tokens) => [
    'submit',
    '--lines',
    '--url',
    `http://127.0.0.1:${app.port}`,
    '--token',
    tokens[scope],
  ];
  const records = () =>
    readdirSync(folder)
      .flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1))
      .map((line) => readPrivateLine(line)!);
  return { app, argv, directory, env, records, tokens, privately: [...argv('private'), '--private'] };
}

it('stores each line unchanged and in order, under the given key only', async () => {
  const { app, privately, records } = await start();
  const lines = ['{', ' "a": 1', '[{"a":1},{"b":2}]', '[{"a":"\xe9"},{}]', '{"key":"x"}{}', '\xff', ' ', 'a', 'a'];
  const stdin = Buffer.from(`${lines.join('\r\n')}\n\n${'x'.repeat(2 ** 23 + 1)}\n${'\x01'.repeat(3e6)}`, 'latin1');
  const key = 'app//ü %2F?#;/';
  const { code, out, err } = await run([...privately, '--under', key], { stdin });
  expect([code, out, err.match(/line \d+/g)]).toEqual([5, '9 lines posted privately\n', ['line 11', 'line 12']]);
  expect(records().map(({ text, base64 }) => (base64 ? atob(base64) : text))).toEqual(lines);
  expect(app.node.mempool.list(0, 99).map(entryText)).toEqual(
    records().map(({ hash }) => JSON.stringify({ key, private: hash })),
  );
});

it.each(['write', 'private'] as const)('files lines by subject with a %s token, and warns once', async (scope) => {
  const { app, argv, privately } = await start();
  const subjects = ['--key-field', 't[].id', '--key-prefix', 'ü &+/', '--key-field', 'typo', '--key-prefix', ''];
  const stdin = Buffer.from(
    '{"t":[{"id":12345678901234567890},{"id":"\\u00e4"}]}\ntext\n{"t":[{"id":7}],"n":"\xe9"}\n',
    'latin1',
  );
  const { code, err } = await run([...(scope === 'write' ? argv(scope) : privately), '--under', 'k', ...subjects], {
    stdin,
  });
  expect([code, err]).toEqual([
    0,
    'minichain: warning: no record has the key-field "typo" (not repeated for later lines)\n',
  ]);
  expect(app.node.mempool.list(0, 9).map((item) => JSON.parse(entryText(item)).key)).toEqual([
    ['k', 'ü &+/12345678901234567890', 'ü &+/ä'],
    'k',
    ['k', 'ü &+/7'],
  ]);
});

it('stores a line that is larger than the mempool, which gets only its hash', async () => {
  const { privately, records } = await start({ MINICHAIN_MEMPOOL_MAX_BYTES: '65536' });
  const { code } = await run(privately, { stdin: 'x'.repeat(100_000) });
  expect([code, records().map(({ text }) => text.length)]).toEqual([0, [100_000]]);
});

it('stores a line once although a response is lost and the mempool is too small', async () => {
  const { app, privately, records } = await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '2' });
  let isLost = false;
  app.node.app.getHttpServer().prependListener('request', (_, response) => {
    const end = response.end.bind(response);
    response.end = (body?: unknown) => {
      if (isLost || records().length === 0) return end(body);
      isLost = true;
      void app.node.miner.mine(1).then(() => response.destroy());
      return response;
    };
  });
  const { code } = await run(privately, { stdin: 'a\nb\nc\nd\n' });
  expect([code, isLost]).toEqual([0, true]);
  expect(records().map(({ text }) => text)).toEqual(['a', 'b', 'c', 'd']);
});

it('publishes nothing with the wrong token or without the flag, not even the line that --confirm saved', async () => {
  const { app, argv, directory, privately, records } = await start();
  const confirm = ['--confirm', join(directory, 'unsent')];
  for (const [args, reason] of [
    [argv('private'), 'add --private'],
    [[...argv('write'), '--private', ...confirm], '--scope private'],
    [[...argv('write'), ...confirm], 'holds a private line'],
  ] as const) {
    expect(await run(args, { stdin: 'saved\n' })).toMatchObject({ code: 1, err: expect.stringContaining(reason) });
  }
  expect(app.node.mempool.list(0, 9)).toEqual([]);
  expect(await run([...privately, ...confirm], { stdin: 'next\n' })).toMatchObject({ code: 0, out: 'OK\nOK\n' });
  expect(records().map(({ text }) => text)).toEqual(['saved', 'next']);
});

it.each([
  [404, 'HTTP 404'],
  [307, 'check --url'],
  [200, 'did not acknowledge'],
])('sends no text to a server that responds with a bare %i', async (status, advice) => {
  const bodies: string[] = [];
  const route = (body: string) => {
    bodies.push(body);
    return { status, headers: { location: '/ingest' }, body: {} };
  };
  const url = await serve({ 'POST /private/ingest': route, 'POST /ingest': route, 'POST /blocks': route });
  const { code, err } = await run(['submit', '--lines', '--private', '--url', url], { stdin: 'secret' });
  expect([code, err, bodies]).toEqual([1, expect.stringContaining(advice), ['[]']]);
});

it.each(['secret', '--lines --wait', '--lines --key k', '--lines --under a --under b', '--lines --under ../../ingest'])(
  'refuses --private %s',
  async (args) => {
    const { code, err } = await run(['submit', '--url', await serve({}), '--private', ...args.split(' ')]);
    expect([code, err]).toEqual([2, expect.stringContaining('--private')]);
  },
);

it('the OpenTelemetry recipe works privately too, and files by subject', async () => {
  const { app, records, tokens } = await start();
  const url = `${app.port}/private/v1/logs?key-field=order&key-prefix=order/`;
  const recipe = readFileSync('examples/opentelemetry/audit.mjs', 'utf8').replace('8091/v1/logs', url);
  const program = `${recipe}audit('Order 7 approved', { order: 7 }); await provider.shutdown();`;
  const options = { env: { MINICHAIN_TOKEN: tokens.private.trim() }, timeout: 20_000 };
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
  expect(records()).toMatchObject([{ keys: ['app/otel', 'order/7'], text: expect.stringContaining('approved') }]);
}, 30_000);
