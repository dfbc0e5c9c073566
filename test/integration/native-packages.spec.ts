import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MIN_SIGNATURES } from '../../src/node/core/peers/sync/threaded-checks.js';
import { copyPackage } from '../support/copy-package.js';
import type { ChainBody, NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { armourOf } from '../support/signing.js';
import { waitFor } from '../support/wait.js';

const WARNING = 'libsodium does not load';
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
    expect(joiner.output).not.toContain(WARNING);
    await waitFor('the thread is logged', () => joiner.output.includes(`the thread found ${MIN_SIGNATURES} valid`));
  });

  it('a node warns and syncs with OpenSSL if libsodium has no binary for the system', async () => {
    const { folder, launcher } = install();
    rmSync(join(folder, 'node_modules/sodium-native/prebuilds'), { recursive: true });
    const joiner = await syncSignedEntries(launcher);
    expect(joiner.output).toContain(WARNING);
    expect(joiner.output).not.toContain('the thread found');
  });
});
