import { chownSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { need } from '../../../../test/support/programs.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';

const root = need(process.getuid?.() === 0, 'changing an owner needs root');
let directory: string;
let key: string;
let env: Record<string, string>;

const add = (name: string, ...args: string[]) => run(['token', 'add', name, '--scope', 'private', ...args], { env });

beforeEach(() => {
  directory = temporaryDirectory();
  key = join(directory, 'app_signing_key');
  env = { MINICHAIN_HTTP_WRITE_TOKENS_FILE: join(directory, 'tokens') };
});

it('creates a key only when one is needed, and keeps the author of a replaced token', async () => {
  const author = /SHA256:\S+/.exec((await add('app')).err)![0];
  expect(statSync(key).mode & 0o777).toBe(0o600);
  await run(['token', 'remove', 'app'], { env });
  expect((await add('app')).err).toContain(author);
  expect((await add('other', '--key', key)).err).toContain(author);
  expect([(await add('other')).code, (await add('a/b')).code]).toEqual([1, 2]);
  expect(readdirSync(directory)).toEqual(['app_signing_key', 'app_signing_key.pub', 'tokens']);
});

it("neither uses nor replaces another file with the key's name", async () => {
  writeFileSync(key, 'notes');
  expect([(await add('app')).code, readFileSync(key, 'utf8')]).toEqual([2, 'notes']);
});

it.skipIf(root.isMissing)(`gives the key to the node's user${root.note}`, async () => {
  const state = temporaryDirectory();
  chownSync(state, 1234, 1234);
  env['MINICHAIN_NODE_DATA_DIR'] = join(state, 'data');
  await add('app');
  expect(statSync(key).uid).toBe(1234);
});

it.each([false, true])('token add, check-config and the start warn unless the folder is set (%s)', async (isSet) => {
  if (isSet) env['MINICHAIN_NODE_PRIVATE_DIR'] = join(directory, 'private');
  const outputs = [(await add('app')).err, (await run(['check-config'], { env })).err];
  const rest = await startRestApp(env);
  onTestFinished(() => rest.close());
  outputs.push(JSON.stringify(rest.logged));
  expect(outputs.map((text) => text.includes('until you set node.private_dir'))).toEqual([!isSet, !isSet, !isSet]);
});
