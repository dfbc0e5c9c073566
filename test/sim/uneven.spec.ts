import { expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { playScenario } from './scenario.js';
import { UNEVEN_CASES, unevenWith } from './uneven/scenario.js';

const SHORT_FORM = ['a slow node', 'a censor complains without a reason', 'a follower has no link to the proposer'];

// The seeds differ, so that the flaw and the backlog are in different places.
it.each(scaled(SHORT_FORM, UNEVEN_CASES).map((name) => [name, UNEVEN_CASES.indexOf(name) + 3] as const))(
  'no node or link sets the pace of all others: %s, seed %i',
  async (name, seed) => {
    await expect(playScenario(unevenWith([name]), { seed })).resolves.toBeDefined();
  },
);
