import { expect, it } from 'vitest';
import { membershipWith } from './membership/scenario.js';
import { playScenario } from './scenario.js';
import { SCENARIOS } from './scenarios.js';
import { votingWith } from './voting.js';

it.each([1, 8, 13, 504])('the scenario membership converges with all invariants intact: seed %i', async (seed) => {
  const scenario = SCENARIOS.find(({ name }) => name === 'membership')!;
  const { height } = await playScenario(scenario, { seed, nodes: 7 });
  expect(height).toBeGreaterThan(0);
});

it('a member that recovers its votes switches to a final block before reporting it as final', async () => {
  const scenario = votingWith(['none', 'twin', 'twin', 'junk', 'lost votes', 'fast clock']);
  await expect(playScenario(scenario, { seed: 471 })).resolves.toBeDefined();
});

it('after a recovery, nodes return to the final block even if only a barred branch extends it', async () => {
  await expect(playScenario(membershipWith(['future']), { seed: 5 })).resolves.toBeDefined();
});
