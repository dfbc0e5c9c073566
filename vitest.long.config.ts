import { defineConfig } from 'vitest/config';
import { LONG_PROCESSES } from './vitest.config.js';

/** Of their whole size; CI runs the same files with `short` (test/support/scale.ts). */
const form = process.env['TEST_FORM'] ?? 'long';

/** `npm run test:long`, before a release: attacks, crashes and what else takes long, and the simulations in their whole size. */
export default defineConfig({
  test: {
    include: ['test/{fuzz,long,sim}/**/*.spec.ts', ...LONG_PROCESSES],
    env: { TEST_FORM: form },
    globalSetup: ['test/support/skip-summary.ts', 'test/support/hidden-tools.ts'],
    setupFiles: ['test/support/name-seeds.ts'],
    testTimeout: 900_000,
    hookTimeout: 900_000,
    // The times that are promised are those of a node that has the machine to itself.
    maxWorkers: form === 'long' ? 1 : 3,
  },
});
