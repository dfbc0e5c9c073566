import { expect, it } from 'vitest';
import { selfishShare } from '../measure/formulas.js';
import { RACE_BLOCKS, Race, marginOf, type Action, type Odds, type RaceEvent } from './race.js';

function selfish({ own, others }: Race, { found }: RaceEvent): Action {
  if (found === 'you') return own === 2 && others === 1 ? 'publish' : 'keep';
  if (own < others) return 'give-up';
  return own - others < 2 ? 'publish' : 'keep';
}

function shareOf(odds: Odds, strategy = selfish): number {
  const race = new Race(odds);
  while (race.found < RACE_BLOCKS) race.decide(strategy(race, race.next()));
  return race.share;
}

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value) / values.length;

it.each([
  [0.3, 0, 0.273],
  [0.333, 0, 0.333],
  [0.4, 0, 0.484],
  [0.45, 0, 0.652],
  [0.25, 0.5, 0.25],
  [0.4, 1, 0.567],
])(
  'races with a = %d and g = %d yield a share of %d, and the margin exceeds 3.5 standard deviations',
  (alpha, gamma, share) => {
    expect(selfishShare({ alpha, gamma })).toBeCloseTo(share, 3);
    const errors = Array.from({ length: 60 }, (_, seed) => shareOf({ alpha, gamma, seed }) - share);
    expect(Math.abs(mean(errors))).toBeLessThan(0.002);
    expect(3.5 * Math.sqrt(mean(errors.map((error) => error ** 2)))).toBeLessThan(marginOf(alpha));
  },
);

it('an honest miner earns its share of the hash rate, and a miner that never publishes earns nothing', () => {
  const odds = { alpha: 0.4, gamma: 0.5, seed: 1 };
  expect(shareOf(odds, (_, { found }) => (found === 'you' ? 'publish' : 'give-up'))).toBeCloseTo(0.4, 2);
  expect(shareOf(odds, () => 'keep')).toBe(0);
});
