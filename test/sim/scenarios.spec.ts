import { describe, expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seeded-random.js';
import { membershipWith } from './membership/scenario.js';
import { playScenario, type PlayResult, type Scenario } from './scenario.js';
import { SCENARIOS } from './scenarios.js';

/**
 * Node counts and seeds for the short run. The long run uses each scenario's default node count and new seeds every
 * time. scenarios.nightly.spec.ts has further fixed seeds, and plays the large variants that have none here.
 */
const PLAYS: Readonly<Record<string, { readonly nodes: number; readonly seeds: readonly number[] }>> = {
  mining: { nodes: 7, seeds: [1] },
  'few-slots': { nodes: 14, seeds: [23] },
  'partition-two': { nodes: 6, seeds: [2] },
  'partition-three': { nodes: 6, seeds: [] },
  'equal-length': { nodes: 6, seeds: [5] },
  'equal-work': { nodes: 4, seeds: [7] },
  'deep-reorg': { nodes: 3, seeds: [] },
  'late-joiners': { nodes: 9, seeds: [9] },
  'rolling-restarts': { nodes: 5, seeds: [10] },
  churn: { nodes: 9, seeds: [] },
  loss: { nodes: 6, seeds: [12] },
  disorder: { nodes: 6, seeds: [14] },
  'big-blocks': { nodes: 6, seeds: [26] },
  nat: { nodes: 6, seeds: [] },
  eclipse: { nodes: 4, seeds: [16] },
  drip: { nodes: 3, seeds: [22] },
  'silent-heavy-branch': { nodes: 3, seeds: [24] },
  squatting: { nodes: 6, seeds: [25] },
  random: { nodes: 6, seeds: [18] },
  members: { nodes: 5, seeds: [27] },
  membership: { nodes: 7, seeds: [35, 504] },
  proposer: { nodes: 4, seeds: [1] },
  // backlog.spec.ts plays each case.
  backlog: { nodes: 5, seeds: [] },
  // And so do uneven.spec.ts, coins.spec.ts and limits.spec.ts.
  uneven: { nodes: 5, seeds: [] },
  coins: { nodes: 4, seeds: [] },
  limits: { nodes: 4, seeds: [] },
};
const NEW_SEEDS = [chooseSeed(), chooseSeed()];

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

it(
  'after a recovery, nodes return to the final block even if only a barred branch extends it',
  { tags: 'costly' },
  async () => {
    await expect(playScenario(membershipWith(['future']), { seed: 5 })).resolves.toBeDefined();
  },
);
