import { describe, expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { backlogWith } from './backlog/scenario.js';
import { playScenario, type PlayResult, type Scenario } from './scenario.js';
import { SCENARIOS } from './scenarios.js';
import { UNEVEN_CASES, unevenWith } from './uneven/scenario.js';

/**
 * Node counts and seeds for the short run. The long run uses each scenario's default node count and new seeds every
 * time. scenarios.full.spec.ts has further fixed seeds.
 */
const PLAYS: Readonly<Record<string, { readonly nodes: number; readonly seeds: readonly number[] }>> = {
  mining: { nodes: 7, seeds: [1] },
  'few-slots': { nodes: 14, seeds: [23] },
  'partition-two': { nodes: 6, seeds: [2] },
  'partition-three': { nodes: 6, seeds: [4] },
  'equal-length': { nodes: 6, seeds: [5] },
  'equal-work': { nodes: 4, seeds: [7] },
  'deep-reorg': { nodes: 3, seeds: [8] },
  'late-joiners': { nodes: 9, seeds: [9] },
  'rolling-restarts': { nodes: 5, seeds: [10] },
  churn: { nodes: 9, seeds: [11] },
  loss: { nodes: 6, seeds: [12] },
  disorder: { nodes: 6, seeds: [14] },
  'big-blocks': { nodes: 6, seeds: [26] },
  nat: { nodes: 6, seeds: [15] },
  eclipse: { nodes: 4, seeds: [16] },
  drip: { nodes: 3, seeds: [22] },
  'silent-heavy-branch': { nodes: 3, seeds: [24] },
  squatting: { nodes: 6, seeds: [25] },
  random: { nodes: 6, seeds: [18] },
  members: { nodes: 5, seeds: [27] },
  membership: { nodes: 7, seeds: [35] },
  proposer: { nodes: 4, seeds: [1] },
  // These two consist of cases, and the tests below play one of each.
  backlog: { nodes: 5, seeds: [] },
  uneven: { nodes: 5, seeds: [] },
  // coins.slow.spec.ts and limits.slow.spec.ts play these.
  coins: { nodes: 4, seeds: [] },
  limits: { nodes: 4, seeds: [] },
};
const NEW_SEEDS = [chooseSeed(), chooseSeed() + 1];

function scenarioOf(name: string): Scenario {
  return SCENARIOS.find((scenario) => scenario.name === name)!;
}

describe('the simulation scenarios', () => {
  it('are all covered by this spec', () => {
    expect(Object.keys(PLAYS).toSorted()).toEqual(SCENARIOS.map(({ name }) => name).toSorted());
  });

  const plays = Object.entries(PLAYS).flatMap(([name, short]) => {
    const { nodes, seeds } = scaled(short, { nodes: scenarioOf(name).nodes, seeds: NEW_SEEDS });
    return seeds.map((seed) => ({ name, nodes, seed }));
  });
  it.each(plays)(
    'converge with all invariants intact: $name, $nodes nodes, seed $seed',
    async ({ name, nodes, seed }) => {
      const { height } = await playScenario(scenarioOf(name), { seed, nodes });
      expect(height).toBeGreaterThan(0);
    },
  );
});

it('a backlog drains in order: the origin of a backlog dies', async () => {
  await expect(playScenario(backlogWith(['the origin of a backlog dies']), { seed: 1 })).resolves.toBeDefined();
});

it('no node or link sets the pace of all others: a slow node', async () => {
  const seed = UNEVEN_CASES.indexOf('a slow node') + 3;
  await expect(playScenario(unevenWith(['a slow node']), { seed })).resolves.toBeDefined();
});

describe('a simulation run', () => {
  const play = (seed: number): Promise<PlayResult> =>
    playScenario(scenarioOf('random'), { seed, nodes: scaled(4, 10), isRecording: true });

  it('produces the same log for the same seed, despite message loss, partitions and kills', async () => {
    const [first, second, other] = [await play(20), await play(20), await play(21)];
    expect(first.log.length).toBeGreaterThan(1_000);
    const difference = first.log.findIndex((line, index) => line !== second.log[index]);
    expect([first.log[difference], second.log[difference]]).toEqual([undefined, undefined]);
    expect(second.log).toHaveLength(first.log.length);
    expect(other.log.join('')).not.toBe(first.log.join(''));
  });
});
