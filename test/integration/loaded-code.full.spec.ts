import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { writeMembers } from '../support/members.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const DIST = new URL('../../dist/', import.meta.url).href;
const MEMBERS = `${DIST}log/node/members/`;

/** Starts a node with the additions that `minichain start` gives it, and prints every module that this loads. */
const PROGRAM = `
  import { registerHooks } from 'node:module';
  const loaded = [];
  registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
  const { parseConfig } = await import('${DIST}node/base/config/load-config.js');
  const { createNode } = await import('${DIST}node/node.js');
  const { additionsOfProcess } = await import('${DIST}playground/in-node/additions.js');
  const node = await createNode(parseConfig({ env: process.env }), { additions: additionsOfProcess, grpcServer: false });
  await node.start();
  await node.close();
  console.log(loaded.join('\\n'));`;

async function loadedMemberFiles(settings: Record<string, string>): Promise<string[]> {
  const env = {
    MINICHAIN_NODE_NODE_ID: 'a',
    MINICHAIN_NODE_DATA_DIR: ':memory:',
    MINICHAIN_NODE_LOG_LEVEL: 'silent',
    MINICHAIN_NETWORK_NAME: 'members',
    MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
    ...settings,
  };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', PROGRAM], { env });
  const urls = stdout.split('\n').filter((url) => url.startsWith(MEMBERS));
  return urls.map((url) => url.slice(MEMBERS.length)).sort();
}

it("a node without members loads the members' routes, but not the code behind them", async () => {
  expect(await loadedMemberFiles({})).toEqual([
    'history-proofs/history-proof-schemas.js',
    'history-proofs/history-proofs.controller.js',
    'log/gzip.js',
    'log/log.controller.js',
    'members-schemas.js',
    'members.controller.js',
    'route-keys.js',
    'routes.module.js',
  ]);
});

it("a node with a member list loads the members' code", async () => {
  const list = writeMembers(temporaryDirectory(), ['alice', 'bob']);
  expect(await loadedMemberFiles({ MINICHAIN_MEMBERS_LIST: list })).toContain('voting/voting.js');
});
