import { defineConfig } from 'vitest/config';

/** `npm run test:package`: installs the package as users do. Needs npm's registry; from the git URL it takes minutes. */
export default defineConfig({
  test: {
    include: ['test/package/**/*.spec.ts'],
    testTimeout: 900_000,
    hookTimeout: 600_000,
    // The script builds first, so that no two files do.
    maxWorkers: 2,
  },
});
