import { expect, it } from 'vitest';
import { undoChance } from '../../node/work-proofs/safety/undo-chance.js';
import { SeededRandom } from '../simulation/seeded-random.js';
import { chooseSeed } from '../../../test/support/seed.js';
import { doubleSpendChance } from './formulas.js';

const overtakeChance = (share: number, confirmations: number): number =>
  doubleSpendChance({ share, confirmations, premined: 0 });

const RACES = 20_000;
/** With 45 % of the power, Eve makes up this gap once in 200,000 races. */
const HOPELESS = 60;

function winsRace(random: SeededRandom, share: number, confirmations: number): boolean {
  let honest = 0;
  let cheat = 0;
  while (honest - cheat < HOPELESS) {
    if (random.next() < share) cheat++;
    else honest++;
    if (honest >= confirmations && cheat > honest) return true;
  }
  return false;
}

it.each([0.1, 0.2, 0.3, 0.45, 0.7])('agrees with simulated races in which Eve has a share of %d', (share) => {
  const random = new SeededRandom(chooseSeed());
  for (const confirmations of [1, 2, 6]) {
    const wins = Array.from({ length: RACES }, () => winsRace(random, share, confirmations)).filter(Boolean).length;
    const chance = overtakeChance(share, confirmations);
    const deviation = Math.sqrt(RACES * chance * (1 - chance));
    expect(Math.abs(wins - RACES * chance)).toBeLessThanOrEqual(5 * deviation + 2);
  }
});

it('does not count a tie as a win', () => {
  // Eve has 0, 1 or more blocks at the first confirmation, and must then gain 2, 1 or none.
  expect(overtakeChance(0.2, 1)).toBeCloseTo(0.8 / 16 + 0.16 / 4 + 0.04, 12);
});

it('is certain from half of the power, and impossible without any', () => {
  expect([overtakeChance(0.5, 6), overtakeChance(0, 1)]).toEqual([1, 0]);
});

it.each([
  [0.1, 1, 0.2045873],
  [0.1, 6, 0.0002428],
  [0.3, 5, 0.1773523],
  [0.3, 10, 0.0416605],
])("gives both papers' chances for the share %d and %i confirmations", (share, confirmations, printed) => {
  expect(doubleSpendChance({ share, confirmations, premined: 1, isSteady: true })).toBeCloseTo(printed, 7);
  expect(doubleSpendChance({ share, confirmations, premined: 1 })).toBeCloseTo(undoChance(share, confirmations), 12);
});
