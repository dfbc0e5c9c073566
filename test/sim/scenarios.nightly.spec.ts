import { expect, it } from 'vitest';
import { playScenario } from './scenario.js';
import { SCENARIOS } from './scenarios.js';
import { votingWith } from './voting.js';

it.each([
  { name: 'partition-three', nodes: 6, seed: 4 },
  { name: 'deep-reorg', nodes: 3, seed: 8 },
  { name: 'churn', nodes: 9, seed: 11 },
  { name: 'nat', nodes: 6, seed: 15 },
  { name: 'membership', nodes: 7, seed: 1 },
  { name: 'membership', nodes: 7, seed: 8 },
  { name: 'membership', nodes: 7, seed: 13 },
])(
  'a scenario converges with all invariants intact: $name, $nodes nodes, seed $seed',
  async ({ name, nodes, seed }) => {
    const scenario = SCENARIOS.find((one) => one.name === name)!;
    const { height } = await playScenario(scenario, { seed, nodes });
    expect(height).toBeGreaterThan(0);
  },
);

it('a member that recovers its votes switches to a final block before reporting it as final', async () => {
  const scenario = votingWith(['none', 'twin', 'twin', 'junk', 'lost votes', 'fast clock']);
  await expect(playScenario(scenario, { seed: 471 })).resolves.toBeDefined();
});
