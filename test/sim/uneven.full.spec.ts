import { expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { playScenario } from './scenario.js';
import { UNEVEN_CASES, unevenWith } from './uneven/scenario.js';

/** scenarios.slow.spec.ts plays this one. */
const IN_GATE = 'a slow node';
const SHORT_FORM = ['a censor complains without a reason', 'a follower has no link to the proposer'];

for (const name of scaled(SHORT_FORM, UNEVEN_CASES).filter((each) => each !== IN_GATE)) {
  // The seeds differ, so that the flaw and the backlog are in different places.
  const seed = UNEVEN_CASES.indexOf(name) + 3;
  it(`no node or link sets the pace of all others: ${name}, seed ${seed}`, async () => {
    await expect(playScenario(unevenWith([name]), { seed })).resolves.toBeDefined();
  });
}
