import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../support/cli-rig.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';

const SETTINGS = { NETWORK_NAME: 'compat', BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' };

describe('data written by minichain 0.1.0', () => {
  const folder = join(import.meta.dirname, '0.1.0');
  const read = (name: string): unknown => JSON.parse(readFileSync(join(folder, name), 'utf8'));
  const unpack = (name: string, to: string): void => writeFileSync(to, gunzipSync(readFileSync(join(folder, name))));

  /** Creates a directory that is removed when the test ends. */
  const newDirectory = (): string => {
    const directory = removableDirectory();
    onTestFinished(() => directory.remove());
    return directory.path;
  };

  const serve = async (dataDir: string): Promise<NodeProcess> => {
    const node = await NodeProcess.create('node-1', dataDir, SETTINGS);
    onTestFinished(async () => void (node.exit === null && (await node.kill('SIGKILL'))));
    return node.spawn().ready();
  };

  /** Checks that the node has the recorded chain and pending entries, and can mine a block on top of them. */
  const checkChain = async (node: NodeProcess): Promise<void> => {
    const recorded = read('chain.json') as { length: number; blocks: object[] };
    const now = await node.get<{ length: number; blocks: object[] }>('/chain?from=0');
    expect(now.length).toBe(recorded.length);
    expect(now.blocks).toMatchObject(recorded.blocks);
    const { entries } = read('mempool.json') as { entries: object[] };
    expect((await node.get<{ entries: object[] }>('/mempool')).entries).toMatchObject(entries);
    await node.post('/mine', { blocks: 1 });
    expect((await node.chain()).length).toBe(recorded.length + 1);
  };

  it('opens the data directory and keeps the node key', async () => {
    const dataDir = join(newDirectory(), 'node-1');
    mkdirSync(dataDir);
    unpack('node.db.gz', join(dataDir, 'node.db'));
    copyFileSync(join(folder, 'node.key'), join(dataDir, 'node.key'));
    await checkChain(await serve(dataDir));
    expect(readFileSync(join(dataDir, 'node.key'), 'utf8')).toBe(readFileSync(join(folder, 'node.key'), 'utf8'));
  });

  it('restores a backup into an empty directory', async () => {
    const directory = newDirectory();
    const [backup, dataDir] = [join(directory, 'node-1.backup'), join(directory, 'restored')];
    unpack('node-1.backup.gz', backup);
    const env = Object.fromEntries(Object.entries(SETTINGS).map(([key, value]) => [`MINICHAIN_${key}`, value]));
    const restored = await run(['restore', backup, '--data-dir', dataDir], {
      env: { ...env, MINICHAIN_NODE_NODE_ID: 'node-1' },
    });
    expect(restored).toMatchObject({ code: 0 });
    await checkChain(await serve(dataDir));
  });

  it.each([
    ['entry.proof.json', []],
    ['entry.merkleblock', ['--headers', join(folder, 'headers.json')]],
    ['entry.ots', ['--headers', join(folder, 'headers.json')]],
    ['contract.txt.compat.ots', ['--headers', join(folder, 'headers.json')]],
  ])('verifies the proof %s', async (name, options) => {
    expect(await run(['verify', join(folder, name), ...options])).toMatchObject({ code: 0, err: '' });
  });
});
