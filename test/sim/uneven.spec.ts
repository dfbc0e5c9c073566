import { expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { playScenario } from './scenario.js';
import { UNEVEN_CASES, unevenWith } from './uneven/scenario.js';

const SHORT_FORM = ['a slow node', 'a censor complains without a reason', 'a follower has no link to the proposer'];

for (const name of scaled(SHORT_FORM, UNEVEN_CASES)) {
  // The seeds differ, so that the flaw and the backlog are in different places.
  const seed = UNEVEN_CASES.indexOf(name) + 3;
  const tags = name === 'a slow node' ? [] : 'costly';
  it(`no node or link sets the pace of all others: ${name}, seed ${seed}`, { tags }, async () => {
    await expect(playScenario(unevenWith([name]), { seed })).resolves.toBeDefined();
  });
}
