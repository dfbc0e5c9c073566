import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { fuzz, runOne } from './fuzz.js';
import { TARGETS, shareOut } from './targets.js';

const MUTATIONS = scaled(12_000, 500_000);
const STRUCTURED = scaled(3_000, 50_000);

const seed = chooseSeed();

const mutations = shareOut(MUTATIONS);
const structured = shareOut(STRUCTURED);

/** Every input must have a documented outcome within the time limit, and servers must keep responding. */
describe.each(Object.entries(TARGETS))('%s', (name, { make }) => {
  it(`survives ${mutations.get(name)} mutations of valid input`, async () => {
    await fuzz(make, mutations.get(name)!, seed);
  });

  it(`survives ${structured.get(name)} well-formed inputs with arbitrary content`, async () => {
    const target = await make();
    try {
      const property = fc.property(target.structured, async (input) => void (await runOne(target, input)));
      await fc.assert(property, { seed, numRuns: structured.get(name)! });
    } finally {
      await target.close?.();
    }
  });
});
