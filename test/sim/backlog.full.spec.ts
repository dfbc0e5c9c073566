import { expect, it } from 'vitest';
import { IS_LONG } from '../support/scale.js';
import { BACKLOG_CASES, backlogWith } from './backlog/scenario.js';
import { playScenario } from './scenario.js';

/** Each of these is like another case, but takes longer. */
const LONG_ONLY = new Set<(typeof BACKLOG_CASES)[number]>(['overload', 'links of 10 Mbit/s']);
/** scenarios.slow.spec.ts plays this one. */
const IN_GATE = 'the origin of a backlog dies';

for (const name of BACKLOG_CASES.filter((each) => each !== IN_GATE && (IS_LONG || !LONG_ONLY.has(each)))) {
  it(`a backlog drains in order: ${name}`, async () => {
    await expect(playScenario(backlogWith([name]), { seed: 1 })).resolves.toBeDefined();
  });
}
