import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** These measure how fast the page is, so no other test may run meanwhile. */
const ALONE = ['test/web/{first-visit,large-tree}.spec.ts'];
/** These take longest, and would otherwise run on when all others are over. */
const FIRST = /(learn|learn-network|lab)\.spec\.ts$/;

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isFirst = ({ moduleId }: TestSpecification): boolean => FIRST.test(moduleId);
    return (await super.sort(files)).toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
  }
}

/** `npm run test:web`: the page in a real browser, in front of real nodes. */
export default defineConfig({
  test: {
    testTimeout: 240_000,
    hookTimeout: 240_000,
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        extends: true,
        test: {
          name: 'web',
          include: ['test/web/**/*.spec.ts'],
          exclude: ALONE,
          // More than cores: pages and nodes wait for each other much of the time.
          maxWorkers: 4,
          // Loading Playwright anew for each file takes seconds.
          isolate: false,
        },
      },
      { extends: true, test: { name: 'alone', include: ALONE, maxWorkers: 1 } },
    ],
  },
});
