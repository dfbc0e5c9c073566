import { randomInt } from 'node:crypto';
import { scaled } from './scale.js';

const FIXED_SEED = 20_261_226;

/**
 * Returns TEST_SEED if it is set. Otherwise returns a random seed in `npm run test:long`, and a fixed seed in all other
 * runs. vitest.config.ts sets TEST_SEED, so all tests of a run have the same seed, which a failure prints.
 */
export function chooseSeed(): number {
  return Number(process.env['TEST_SEED'] ?? scaled(FIXED_SEED, randomInt(2 ** 31)));
}
