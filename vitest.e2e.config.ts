import { defineConfig } from 'vitest/config';

/** `npm run test:e2e`: real images in real containers; `npm test` needs none. */
export default defineConfig({
  test: {
    include: ['test/e2e/**/*.spec.ts'],
    globalSetup: 'test/e2e/global-setup.ts',
    testTimeout: 600_000,
    hookTimeout: 240_000,
    // One more than cores: some tests wait half a minute for a health check or an alert.
    maxWorkers: 3,
  },
});
