import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { ClusterProcess, runCommand } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';

async function startCluster(options: string[] = []) {
  const directory = removableDirectory();
  const cluster = await ClusterProcess.start(directory.path, { options, miners: [] });
  onTestFinished(async () => {
    await cluster.stop();
    directory.remove();
  });
  const run = (...args: string[]) =>
    runCommand(cluster.url(1), ...args, '--config', join(directory.path, 'node2.toml'));
  return { cluster, run, folder: directory.path, file: join(directory.path, 'node.backup') };
}

it("the commands for a node's data refuse on a chain of the lab, unless --chain names one", async () => {
  const { cluster, run, folder, file } = await startCluster();
  await cluster.command(1, 'lab', 'new-chain', '--coins');
  await cluster.command(2, 'submit', 'my only entry', '--mine');
  const { network } = await cluster.get<Status>(2, '/status');
  const refusal = { code: 2, text: expect.stringContaining(`add --chain ${network}`) };
  expect(await run('backup', file)).toEqual(refusal);
  expect(existsSync(file)).toBe(false);
  expect(await run('backup', file, '--chain', 'other')).toEqual({ code: 2, text: expect.stringContaining(network) });

  expect((await run('backup', file, '--chain', 'minichain')).code).toBe(0);
  expect(readFileSync(file).includes('my only entry')).toBe(false);
  expect((await run('backup', file, '--force', '--chain', network)).code).toBe(0);
  expect(readFileSync(file).includes('my only entry')).toBe(true);

  await cluster.command(1, 'cluster', 'stop', 'node-2');
  for (const line of [['check-data'], ['reindex'], ['restore', file]]) expect(await run(...line)).toEqual(refusal);
  rmSync(join(folder, 'chains', network, 'node-2'), { recursive: true });
  expect((await run('restore', file, '--chain', network)).text).toContain('tip at height 1');
  expect((await run('reindex', '--chain', network)).text).toContain('Nothing was lost');
});

it.each(['--coins', '--fresh'])('backup refuses while the cluster runs with %s', async (option) => {
  const { cluster, run, folder, file } = await startCluster([option]);
  appendFileSync(join(folder, 'node2.toml'), `[lab]\nnodes = ["${cluster.url(1)}", "${cluster.url(2)}"]\n`);
  const refusal = { code: 2, text: expect.stringContaining('--data-dir') };
  expect(await run('backup', file)).toEqual(refusal);
  await cluster.post(1, '/lab/nodes/node-2/kill');
  expect(await run('backup', file, '--chain', 'minichain')).toEqual(refusal);
});
