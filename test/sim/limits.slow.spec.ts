import { expect, it, onTestFinished, vi } from 'vitest';
import { OwnRuleJudge } from '../../src/node/core/chain/branches/own-rule.js';
import { StartingTip } from '../../src/node/core/chain/branches/starting-tip.js';
import * as undoneBlocks from '../../src/node/maintenance/undone-blocks.js';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { limits } from './limits.js';
import { playScenario } from './scenario.js';

/** One seed in three lets the nodes mine by themselves. */
const RUNS = scaled(5, 60);

it('nodes with random limits follow only what they allow, lose nothing, penalise nobody, and agree in the end', async () => {
  const firstSeed = scaled(2, chooseSeed());
  const happened = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + RUNS; seed++) {
    const { counts } = await playScenario(limits, { seed });
    for (const what of counts.keys()) happened.add(what);
  }
  expect([...happened].toSorted()).toEqual([
    'blocks refused as too large',
    'blocks refused as too small',
    'blocks that lacked entries',
    'blocks undone by a reindex',
    'blocks undone by a start with the lab',
    'blocks undone by a start without the lab',
    'tips moved by lifting a limit',
    'tips moved by setting a limit',
  ]);
});

it('the simulation fails if nodes ignore their rule when a block arrives', async () => {
  const admit = vi.spyOn(OwnRuleJudge.prototype, 'admit').mockReturnValue(true);
  onTestFinished(() => admit.mockRestore());
  await expect(playScenario(limits, { seed: 1 })).rejects.toThrow('follows the forbidden block');
});

it('the simulation fails if a reindex forgets the blocks that it undoes', async () => {
  const save = vi.spyOn(undoneBlocks, 'sideBlocksBelow').mockReturnValue(new Set());
  onTestFinished(() => save.mockRestore());
  await expect(playScenario(limits, { seed: 5 })).rejects.toThrow('has lost the');
});

it('the simulation fails if nodes start on their stored tip', async () => {
  const start = vi.spyOn(StartingTip.prototype, 'start').mockReturnValue();
  onTestFinished(() => start.mockRestore());
  await expect(playScenario(limits, { seed: 3 })).rejects.toThrow('ignores the better block');
});
