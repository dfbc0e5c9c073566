import { describe, expect, it } from 'vitest';
import { scaled } from '../support/scale.js';
import { chooseSeed } from '../support/seed.js';
import { coins } from './coins/scenario.js';
import { STORIES, coinStory } from './coins/stories.js';
import { playScenario } from './scenario.js';

/** One seed in three lets the nodes mine by themselves. */
const RUNS = scaled(3, 60);

describe('in a network with coins', () => {
  it.each(Object.keys(STORIES))('%s', async (name) => {
    await expect(playScenario(coinStory(name), { seed: chooseSeed() })).resolves.toBeDefined();
  });

  it('all nodes agree with a naive model through random payments, partitions, restarts and power cuts', async () => {
    const firstSeed = chooseSeed();
    const happened = new Set<string>();
    for (let seed = firstSeed; seed < firstSeed + RUNS; seed++) {
      const { counts } = await playScenario(coins, { seed });
      for (const what of counts.keys()) happened.add(what);
    }
    expect([...happened]).toEqual(
      expect.arrayContaining([
        'reorganisations',
        'dropped payments',
        'power cuts that lost blocks',
        'posts with a predicted verdict',
        'posts: accepted',
        'posts: txn-mempool-conflict',
      ]),
    );
  });
});
