import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { namesBesideMarker } from '../../../../../test/support/private-files.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { keyFileOf, testKey } from '../../../../../test/support/signing.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { systemClock, type Clock } from '../../../../node/base/common/time/clock.js';
import { CHECK_PERIOD_MS } from './private-folder.js';

const TOKENS = { app: 'a'.repeat(32), admin: 'b'.repeat(32) };
const OLD_FILE = '2026-01-01-0123456789abcdef.jsonl';
const DAY_MS = 86_400_000;
const WORKING = { post: 200, ready: 200, warnings: [], problems: [], gauge: '0' };

function refusing(cause: string) {
  const warnings = [expect.stringContaining(cause)];
  return { post: 503, ready: 200, warnings, problems: warnings, gauge: '1' };
}

function setUp() {
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  writeFileSync(at('key'), keyFileOf(testKey('app')), { mode: 0o600 });
  writeFileSync(at('tokens'), `app ${TOKENS.app} scope=private key=key\nadmin ${TOKENS.admin}\n`, { mode: 0o600 });
  const start = async ({ data = 'data', folder = 'private', nowMs = () => Date.now() } = {}) => {
    const after: Clock['after'] = (ms, task) => systemClock.after(ms === CHECK_PERIOD_MS ? 20 : ms, task);
    const rest = await startRestApp(
      {
        MINICHAIN_NODE_DATA_DIR: at(data),
        MINICHAIN_NODE_PRIVATE_DIR: at(folder),
        MINICHAIN_HTTP_WRITE_TOKENS_FILE: at('tokens'),
      },
      { clock: { ...systemClock, nowMs, after } },
    );
    let closed: Promise<void> | undefined;
    const close = () => (closed ??= rest.close());
    onTestFinished(close);
    const state = async () => {
      const post = await rest.post('/private/ingest', { event: 'paid' }, { authorization: `Bearer ${TOKENS.app}` });
      const ready = await rest.get('/health/ready');
      return {
        post: post.status,
        ready: ready.status,
        warnings: ready.json.warnings ?? [],
        problems: (await rest.get('/status')).json.problems,
        gauge: /^minichain_private_dir_unusable\S* (\d)$/m.exec((await rest.get('/metrics')).text)?.[1],
      };
    };
    return { close, rest, state };
  };
  return { at, folder: at('private'), start };
}

it('neither creates a lost folder again nor writes to an empty one, until the operator confirms it', async () => {
  const { folder, start } = setUp();
  await (await start()).close();
  rmSync(folder, { recursive: true });
  const { rest, state } = await start();
  expect(rest.logged).toContainEqual(expect.objectContaining({ level: 40, msg: expect.stringContaining('missing') }));
  expect([await state(), existsSync(folder)]).toEqual([refusing('is missing'), false]);
  mkdirSync(folder);
  expect([await state(), readdirSync(folder)]).toEqual([refusing('is missing'), []]);
  writeFileSync(join(folder, /empty file (\S+)/.exec(rest.health.warnings()[0]!)![1]!), '');
  expect(await state()).toEqual(WORKING);
});

it('keeps its marker young, so that deleting old files by their age spares it', async () => {
  const { folder, start } = setUp();
  await start();
  const marker = join(folder, readdirSync(folder)[0]!);
  utimesSync(marker, 0, 0);
  await vi.waitFor(() => expect(statSync(marker).mtimeMs).toBeGreaterThan(Date.now() - DAY_MS), 10_000);
});

it("leaves another node's folder alone, but accepts a copy of its own", async () => {
  const { at, folder, start } = setUp();
  await (await start()).close();
  await (await start({ data: 'other-data', folder: 'other' })).close();
  writeFileSync(at(`other/${OLD_FILE}`), '{"salt":');
  const swapped = await start({ folder: 'other' });
  expect(await swapped.state()).toEqual(refusing('is not the folder'));
  expect(readFileSync(at(`other/${OLD_FILE}`), 'utf8')).toBe('{"salt":');
  await swapped.close();
  cpSync(folder, at('copy'), { recursive: true });
  expect(await (await start({ folder: 'copy' })).state()).toEqual(WORKING);
});

it('adopts a folder without a marker, and keeps its marker for a new database', async () => {
  const { folder, start } = setUp();
  mkdirSync(folder);
  writeFileSync(join(folder, OLD_FILE), '');
  for (const data of ['data', 'new-data', 'data']) {
    const { close, state } = await start({ data });
    expect(await state()).toEqual(WORKING);
    await close();
  }
  expect(readdirSync(folder).length - namesBesideMarker(folder).length).toBe(1);
});

it('notices without a request that the folder is unusable, and that it is back', async () => {
  const { at, folder, start } = setUp();
  const { rest, state } = await start();
  renameSync(folder, at('away'));
  writeFileSync(folder, '');
  await expect.poll(() => rest.health.warnings()).toHaveLength(1);
  expect(await state()).toEqual(refusing('cannot write'));
  rmSync(folder);
  renameSync(at('away'), folder);
  await expect.poll(() => rest.health.warnings()).toEqual([]);
});

it('warns from a failed write until a write succeeds', async () => {
  const { at, start } = setUp();
  const { state } = await start();
  await using handle = await open(at('key'));
  const append = vi.spyOn(Object.getPrototypeOf(handle), 'appendFile');
  onTestFinished(() => append.mockRestore());
  append.mockRejectedValueOnce(Object.assign(new Error('I/O error'), { code: 'EIO' }));
  expect(await state()).toEqual(refusing('failed (EIO)'));
  expect(await state()).toEqual(WORKING);
});

it("names no file for a day before the tip's", async () => {
  const { folder, start } = setUp();
  let nowMs = Date.now();
  const today = new Date(nowMs).toISOString().slice(0, 10);
  const { rest, state } = await start({ nowMs: () => nowMs });
  const mined = await rest.post('/mine', undefined, { authorization: `Bearer ${TOKENS.admin}` });
  expect(mined.status).toBeLessThan(300);
  await expect.poll(async () => (await rest.get('/status')).json.height).toBe(1);
  nowMs -= 120 * DAY_MS;
  await state();
  expect(namesBesideMarker(folder).map((name) => name.slice(0, 10))).toEqual([today]);
});
