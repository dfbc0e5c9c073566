import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { NetworkView } from '../../src/node/core/chain/rest/chain-schemas.js';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess, type CommandResult } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { isolateWalletTurns } from '../support/wallet-turns.js';

isolateWalletTurns();

let directory: ReturnType<typeof removableDirectory>;
let cluster: ClusterProcess;

beforeAll(async () => {
  directory = removableDirectory();
  cluster = await ClusterProcess.start(directory.path, { options: ['--coins'] });
});

afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

function minichain(line: string): Promise<CommandResult> {
  return cluster.command(1, ...line.split(' '));
}

it('cluster --coins keeps its chain apart, and its first commands work as typed', async () => {
  expect(['data1', 'coins/data1'].map((path) => existsSync(join(directory.path, path)))).toEqual([false, true]);
  const commands = ['mine 4 --to alice', 'pay alice bob 5 --fee 0.10 --wait'];
  for (const line of commands) {
    expect(cluster.output).toContain(`  minichain ${line}`);
    expect(await minichain(line)).toMatchObject({ code: 0 });
  }
  await cluster.agree((await cluster.get<Status>(1, '/status')).tip, 3);
  const { code, text } = await minichain('balance alice bob --node node-3');
  expect([code, text]).toEqual([
    0,
    expect.stringMatching(/^alice +\d+\.90 +0 +\d+ +\d+\.90 +0\nbob +5\.00 +0 +0 +5\.00 +0$/m),
  ]);
});

it('lab new-chain sets the rules of the coins', async () => {
  const { code, text } = await minichain('lab new-chain --coins --reward 12.50 --halving-interval 5 --maturity 1');
  expect([code, text]).toEqual([0, expect.stringMatching(/\* lab-\S+ .* 12\.50$/m)]);
  const { coins } = await cluster.get<NetworkView>(2, '/network');
  expect(coins).toEqual({ rewardCents: 1_250, halvingInterval: 5, maturity: 1 });
});
