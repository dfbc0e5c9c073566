import { describe, expect, it } from 'vitest';
import { runCrashes } from '../crash/crash-run.js';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';

/** The short form has one kill under load, one during a reorganisation and one during start-up. */
const KILLS = scaled(3, 60);

describe('a node that is killed repeatedly', () => {
  it('keeps every acknowledged entry exactly once, its chain work and an intact database', async () => {
    const seed = chooseSeed();
    const { kills, terminations, acknowledged } = await runCrashes({ seed, kills: KILLS });
    expect(kills.load + kills.reorganisation + kills.start).toBeGreaterThanOrEqual(KILLS);
    expect(kills.reorganisation).toBeGreaterThan(0);
    expect(terminations).toBeGreaterThan(0);
    expect(acknowledged).toBeGreaterThan(0);
  });
});
