import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { DATABASE_FILE } from '../../src/node/base/storage/data-files.js';
import { MIN_SIGNATURES } from '../../src/node/core/peers/sync/threaded-checks.js';
import { copyPackage } from '../support/copy-package.js';
import type { ChainBody, NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { armourOf } from '../support/signing.js';
import { waitFor } from '../support/wait.js';

/** Prints a line for each batch that a worker thread has verified. */
const WATCH_THREADS = `process.on('worker', (worker) => worker.on('message', (verdicts) => {
  if (Array.isArray(verdicts)) console.log('the thread found ' + verdicts.filter(Boolean).length + ' valid');
}));`;

describe.runIf(process.platform === 'linux')('with only the files of the image', () => {
  const processes = useNodeProcesses({ BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '0' });

  function install(): { folder: string; launcher: string } {
    const folder = join(processes.path, 'app');
    execFileSync('sh', ['scripts/copy-native.sh', `linux-${process.arch}`, folder]);
    return { folder, launcher: copyPackage(folder) };
  }

  async function syncSignedEntries(launcher: string): Promise<NodeProcess> {
    const source = await (await processes.create('node-1')).spawn().ready();
    const genesis = (await source.get<ChainBody>('/chain')).blocks[0]!.hash;
    for (let at = 0; at < MIN_SIGNATURES; at++) {
      await source.post('/blocks', { data: `entry ${at}`, signature: armourOf(`entry ${at}`, genesis) });
    }
    await source.post('/mine', { blocks: 5 });
    const watch = join(processes.path, 'watch.cjs');
    writeFileSync(watch, WATCH_THREADS);
    const joiner = await processes.create('node-2', {}, ['env', `NODE_OPTIONS=--require "${watch}"`], launcher);
    await joiner.spawn([source]).ready();
    await waitFor('node-2 has synced', async () => (await joiner.get<{ height: number }>('/status')).height === 5);
    return joiner;
  }

  it('a node syncs with libsodium on its thread', async () => {
    const joiner = await syncSignedEntries(install().launcher);
    await waitFor('the thread is logged', () => joiner.output.includes(`the thread found ${MIN_SIGNATURES} valid`));
  });

  const BINARY = `prebuilds/linux-${process.arch}/sodium-native.node`;
  const UNSUPPORTED = /^minichain: this system cannot load .*sodium-native.*: use the container image, .*\n$/;
  const MISSING = /^minichain: a package is missing .*sodium-native.*: run `npm ci`, .*\n$/;

  it.each([
    ['has no binary for the system', (path: string) => rmSync(join(path, BINARY)), UNSUPPORTED],
    ['has a binary that does not load', (path: string) => writeFileSync(join(path, BINARY), 'text'), UNSUPPORTED],
    ['is not installed', (path: string) => rmSync(path, { recursive: true }), MISSING],
  ])('a node and `reindex` stop with advice if sodium-native %s', async (_, spoil, message) => {
    const { folder, launcher } = install();
    spoil(join(folder, 'node_modules/sodium-native'));
    const node = (await processes.create('node-1', {}, [], launcher)).spawn();
    expect(await waitFor('the node has stopped', () => node.exit ?? undefined)).toBe(1);
    expect(node.output).toMatch(message);
    expect(existsSync(join(node.dataDir, DATABASE_FILE))).toBe(false);
    const env = { MINICHAIN_NODE_DATA_DIR: node.dataDir };
    const reindex = spawnSync(process.execPath, [launcher, 'reindex'], { env, encoding: 'utf8' });
    expect(reindex).toMatchObject({ status: 1, stderr: expect.stringMatching(message) });
  });
});
