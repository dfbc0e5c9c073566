import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { CoinChain, divide, SETTINGS } from '../bench/coins/chains.js';
import { walletOf } from '../support/coins.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

it('stops cleanly while its threads verify a sync, and then resumes to the same wallet', async () => {
  const directory = removableDirectory();
  const create = (name: string) => NodeProcess.create(name, join(directory.path, name), SETTINGS);
  const [source, joiner] = [await create('source'), await create('joiner')];
  onTestFinished(async () => {
    await Promise.all([source, joiner].flatMap((node) => (node.pid === undefined ? [] : node.kill('SIGKILL'))));
    directory.remove();
  });
  const chain = new CoinChain();
  const outputs = chain.spread(4_000);
  const heightBeforePayments = chain.blocks.length;
  chain.confirm(outputs.map((owned) => divide(owned, ['shop', owned.name])));
  chain.store(source.dataDir);
  await source.spawn().ready();
  const heightOf = async (node: NodeProcess): Promise<number> => (await node.get<Status>('/status')).height;

  joiner.spawn([source]);
  await waitFor('the sync has reached the payments', async () => (await heightOf(joiner)) >= heightBeforePayments);
  expect(await joiner.kill('SIGTERM')).toBe(0);

  joiner.spawn([source]);
  await waitFor('the sync has ended', async () => (await heightOf(joiner)) === chain.blocks.length);
  const wallet = `/wallets/${walletOf('shop').key.toString('hex')}`;
  expect(await joiner.get(wallet)).toEqual(await source.get(wallet));
  expect(joiner.output).not.toMatch(/error/i);
});
