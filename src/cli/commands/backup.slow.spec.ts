import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { namesBesideMarker } from '../../../test/support/private-files.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';

const OLD_DAY = '2020-01-01-0123456789abcdef.jsonl';
let directory: string;
let env: Record<string, string>;
/** The name of the file to which the node writes. */
let today: string;

const at = (...names: string[]) => join(directory, ...names);
const backup = (...args: string[]) => run(['backup', at('node.db'), ...args], { env });
const copy = (...args: string[]) => backup('--private-copy', at('copy'), ...args);
const erase = (folder: string, key: string) => run(['erase', '--private', at(folder), '--key', key, '--yes']);
const contentOf = (folder: string) =>
  Object.fromEntries(fs.readdirSync(at(folder)).map((name) => [name, fs.readFileSync(at(folder, name), 'utf8')]));

beforeEach(async () => {
  directory = temporaryDirectory();
  env = {
    MINICHAIN_NETWORK_NAME: 'log',
    MINICHAIN_BLOCKCHAIN_DIFFICULTY: '1',
    MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'true',
    MINICHAIN_HTTP_WRITE_TOKENS_FILE: at('tokens'),
    MINICHAIN_NODE_DATA_DIR: at('data'),
    MINICHAIN_NODE_PRIVATE_DIR: at('private'),
  };
  const token = (await run(['token', 'add', 'shop', '--scope', 'private'], { env })).out.trim();
  const node = await startRestApp(env);
  for (const name of ['Ada', 'Bob']) {
    await node.post(`/private/ingest/${name}`, { text: `paid by ${name}` }, { authorization: `Bearer ${token}` });
  }
  [today = ''] = namesBesideMarker(at('private'));
  return () => node.close();
});

it('writes the database, but fails unless it is told what to do with the private records', async () => {
  expect(await backup()).toMatchObject({ code: 5, err: expect.stringContaining('--without-private') });
  expect(fs.existsSync(at('node.db'))).toBe(true);
  expect(await run(['backup', at('bare.db'), '--data-dir', at('data')])).toMatchObject({ code: 5 });
  expect(await backup('--force', '--without-private')).toMatchObject({ code: 0, err: '' });
});

it('makes a copy that only its owner can read, and on which erase works', async () => {
  fs.mkdirSync(at('copy'), { mode: 0o755 });
  expect(await copy()).toMatchObject({ code: 0, err: '' });
  expect(contentOf('copy')).toEqual(contentOf('private'));
  expect([at('copy'), at('copy', today)].map((path) => fs.statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
  expect(await erase('copy', 'Ada')).toMatchObject({ code: 0, err: 'Erased 1 of 2 records.\n' });
  expect(contentOf('private')[today]).toContain('paid by Ada');
});

it('copies neither a half-written line nor a half-erased one', async () => {
  const [ada = '', bob = ''] = contentOf('private')[today]!.split('\n');
  fs.writeFileSync(at('private', OLD_DAY), ` ${ada.slice(1)}\n${bob}\n${ada.slice(0, -5)}`);
  await copy();
  expect(contentOf('copy')[OLD_DAY]).toBe(`${' '.repeat(ada.length)}\n${bob}\n`);
});

it('replaces an earlier copy only with --force, and then keeps nothing that was erased', async () => {
  fs.copyFileSync(at('private', today), at('private', OLD_DAY));
  await copy();
  await erase('private', 'Ada');
  fs.rmSync(at('private', OLD_DAY));
  fs.rmSync(at('node.db'));
  fs.writeFileSync(at('copy', 'partial.jsonl'), 'left by a crash');
  expect(await copy()).toMatchObject({ code: 1, err: expect.stringContaining('already has a copy') });
  expect(await copy('--force')).toMatchObject({ code: 0 });
  expect(contentOf('copy')).toEqual(contentOf('private'));
});

it('keeps the earlier copy if the volume of the private records is missing', async () => {
  await copy();
  const before = contentOf('copy');
  fs.renameSync(at('private'), at('unmounted'));
  fs.mkdirSync(at('private'));
  expect(await copy('--force')).toMatchObject({ code: 1, err: expect.stringContaining('not the folder') });
  expect(contentOf('copy')).toEqual(before);
});

it("refuses standard output, the node's own folder and another node's", async () => {
  fs.mkdirSync(at('other'));
  fs.writeFileSync(at('other', OLD_DAY), 'theirs');
  fs.symlinkSync(at('private'), at('link'));
  const before = [contentOf('private'), contentOf('other')];
  const codes = [];
  for (const target of ['-', at('link'), at('private', 'copy'), at('other')]) {
    codes.push((await backup('--force', '--private-copy', target)).code);
  }
  expect([codes, contentOf('private'), contentOf('other')]).toEqual([[2, 1, 1, 1], ...before]);
});

it('fails if it skips a file that may hold records', async () => {
  fs.writeFileSync(at('private', `${OLD_DAY}.gz`), 'packed');
  expect(await copy()).toMatchObject({ code: 5, err: expect.stringContaining(`${OLD_DAY}.gz`) });
});

it('restores nothing into the private folder', async () => {
  await copy();
  await erase('private', 'Ada');
  const before = contentOf('private');
  const restore = (dataDir: string) => run(['restore', at('node.db'), '--data-dir', at(dataDir)], { env });
  expect(await restore('new')).toMatchObject({ code: 0, err: expect.stringContaining('left as they are') });
  expect(await restore('private')).toMatchObject({ code: 2 });
  expect(contentOf('private')).toEqual(before);
});
