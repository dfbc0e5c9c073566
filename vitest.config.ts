import { globSync, readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';

const UNITS = ['src/**/*.spec.ts', 'test/{bench,compat,contract,fuzz,sim}/**/*.spec.ts'];
/** Real processes that are attacked, killed, or under load for long: for `npm run test:long` and CI. */
export const LONG_PROCESSES = [
  'test/attack/**/*.spec.ts',
  'test/integration/{audit-log,backup,blocked-log,clock-jumps,crash-*,events,lab-chains,lingering-*,play}.spec.ts',
];
/** These put something in place of a module, or change the PATH: tests of other files must not get that too. */
const APART = globSync(UNITS).filter((path) => /\bvi\.mock\(|\bneedOf\w*\(/.test(readFileSync(path, 'utf8')));

export default defineConfig({
  test: {
    globalSetup: ['test/support/skip-summary.ts', 'test/support/hidden-tools.ts'],
    setupFiles: ['test/support/name-seeds.ts'],
    // Many times what any test takes on an idle machine: CI machines are not.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // More than cores: most of the longer tests wait for processes of their own.
    maxWorkers: 4,
    projects: [
      {
        extends: true,
        // Loading the modules anew for each file takes longer than most of these tests.
        test: {
          name: 'units',
          include: UNITS,
          exclude: APART,
          isolate: false,
        },
      },
      {
        extends: true,
        test: {
          name: 'processes',
          include: [...APART, 'test/integration/**/*.spec.ts'],
          exclude: LONG_PROCESSES,
        },
      },
    ],
  },
});
