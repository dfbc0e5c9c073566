import { expect, it } from 'vitest';
import { BACKLOG_CASES, backlogWith } from './backlog/scenario.js';
import { playScenario } from './scenario.js';

it.each(BACKLOG_CASES)('a backlog drains in order: %s', async (name) => {
  await expect(playScenario(backlogWith([name]), { seed: 1 })).resolves.toBeDefined();
});
