import * as fc from 'fast-check';
import { beforeEach } from 'vitest';
import { chooseSeed, drawnSeeds } from './seeded-random.js';

// fast-check prints its seed when a property fails.
fc.configureGlobal({ seed: chooseSeed() });

// Puts the seed into the error of a random test. A report of failures has the errors, but not what tests have printed.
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
