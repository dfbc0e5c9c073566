import * as fc from 'fast-check';
import { beforeEach } from 'vitest';
import { chooseSeed, drawnSeeds } from './seeded-random.js';

// fast-check prints its seed when a property fails.
fc.configureGlobal({ seed: chooseSeed() });

// Adds the seed to the errors of a failed random test, because failure reports include errors but not console output.
beforeEach(({ task, onTestFailed }) => {
  drawnSeeds.length = 0;
  const earlier = task.result?.errors?.length ?? 0;
  onTestFailed(() => {
    const replay = drawnSeeds.map((seed) => `TEST_SEED=${seed} npx vitest run ${task.file.name}\n`).join('');
    for (const error of task.result?.errors?.slice(earlier) ?? []) {
      error.message = replay + error.message;
      error.stack &&= replay + error.stack;
    }
  });
});
