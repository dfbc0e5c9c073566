import { expect, it } from 'vitest';
import { proposerCase } from './proposer/cases.js';
import { NIGHTLY_CASES, NIGHTLY_FAULTS } from './proposer/nightly.js';
import { proposerWith } from './proposer/scenario.js';
import { playScenario } from './scenario.js';

it.each(NIGHTLY_FAULTS)('entries become final in time despite one faulty party: %s', async (fault) => {
  await expect(playScenario(proposerWith([fault]), { seed: 1 })).resolves.toMatchObject({ entries: 10 });
});

it.each(NIGHTLY_CASES)('special case: %s', async (name) => {
  await expect(playScenario(proposerCase(name), { seed: 1 })).resolves.toBeDefined();
});
