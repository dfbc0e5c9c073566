import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { DEFAULT_COIN_RULES } from '../../../consensus/coins/money.js';
import { paramsOf } from '../../../node/base/config/consensus-params.js';
import { KeptChains } from '../chains/kept-chains.js';
import { planCluster, type PlannedNode } from './plan-cluster.js';
import { inCoinsDirectory, withCoins } from './with-coins.js';

const RULES = { difficulty: 1, retargetInterval: 0, targetSpacingSeconds: 10 };

function plan(dataDir: string | undefined): PlannedNode[] {
  return planCluster({ nodes: 4, configDir: 'config', dataDir, env: {} });
}

it('a cluster with coins keeps the data of all its nodes apart from the default chain', () => {
  const configs = withCoins(inCoinsDirectory(plan(undefined))).map(({ config }) => config);
  expect(configs.map(({ node }) => node.dataDir)).toEqual([1, 2, 3, 4].map((n) => join('data', 'coins', `node${n}`)));
  for (const config of configs) expect(paramsOf(config).coins).toEqual(DEFAULT_COIN_RULES);
});

it("a lab's chain keeps its coins, or their absence, whatever the first chain has", () => {
  const nodes = plan(temporaryDirectory());
  const open = (first: readonly PlannedNode[]): KeptChains => new KeptChains(first, (text) => expect.fail(text));
  const coins = { rewardCents: 1_250, halvingInterval: 5, maturity: 1 };
  open(nodes).create({ ...RULES, coins });
  open(withCoins(nodes)).create(RULES);
  for (const chains of [open(nodes), open(withCoins(nodes))]) {
    const planned = chains.read().flatMap((chain) => chains.plan(chain).slice(0, 1));
    expect(planned.slice(1).map(({ config }) => paramsOf(config).coins)).toEqual([coins, undefined]);
  }
});

it('a cluster refuses coins with members', async () => {
  const { code, err } = await run(['cluster', '--coins', '--members', '--data-dir', temporaryDirectory()]);
  expect([code, err]).toEqual([2, expect.stringContaining('a network with members cannot have coins')]);
});
