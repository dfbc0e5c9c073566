import { expect, it } from 'vitest';
import { IS_LONG } from '../support/scale.js';
import { BACKLOG_CASES, backlogWith } from './backlog/scenario.js';
import { playScenario } from './scenario.js';

/** Each of these is like another case, but takes longer. */
const LONG_ONLY = new Set<(typeof BACKLOG_CASES)[number]>(['overload', 'links of 10 Mbit/s']);

it.each(BACKLOG_CASES.filter((name) => IS_LONG || !LONG_ONLY.has(name)))(
  'a backlog drains in order: %s',
  async (name) => {
    await expect(playScenario(backlogWith([name]), { seed: 1 })).resolves.toBeDefined();
  },
);
