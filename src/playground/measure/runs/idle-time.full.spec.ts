import { expect, it } from 'vitest';
import { combinations, type ExperimentName } from '../experiments.js';
import { runRow } from './run-row.js';

const RUNS: [ExperimentName, Record<string, number[]>][] = [
  ['selfish', { share: [0.35], eveDelay: [30], interval: [10], blocks: [1_000] }],
  ['stale', { interval: [5], nodes: [5], blocks: [1_000] }],
  ['retarget', { period: [5], periods: [40] }],
];

// Both runs have the same finders, so they are far closer than two seeds would be.
it.each(RUNS)('skipping idle time changes the result of %s by less than chance', async (name, given) => {
  const values = combinations(name, given)[0]!;
  const { measured: skipped } = await runRow(name, values, { seed: 1 });
  const { measured: waited } = await runRow(name, values, { seed: 1, runsIdleTime: true });
  expect(Math.abs(skipped.value - waited.value)).toBeLessThan((waited.high - waited.low) / 4);
});
