import { expect, it } from 'vitest';
import { drawSeed } from '../support/seeded-random.js';
import { BACKLOGS, playBacklog } from './backlog.js';

it('members whose work takes time keep up with a steady load', async () => {
  const result = await playBacklog({ ...BACKLOGS['steady load'], seconds: 10 }, drawSeed());
  expect(result).toMatchObject({ failedRounds: 0, left: 0 });
  expect(result.finalPerSecond).toBeGreaterThan(45);
});
