import { expect, it } from 'vitest';
import { chooseSeed } from '../../../test/support/seed.js';
import { SeededRandom } from '../simulation/seeded-random.js';
import { batchMean, proportion, seriesShare } from './estimate.js';

it("gives Wilson's interval, as Newcombe (1998) prints it", () => {
  const rounded = (successes: number, trials: number): string[] =>
    Object.values(proportion(successes, trials)).map((value: number) => value.toFixed(4));
  expect(rounded(81, 263)).toEqual(['0.3080', '0.2553', '0.3662']);
  expect(rounded(0, 20)).toEqual(['0.0000', '0.0000', '0.1611']);
  expect(proportion(100, 100).high).toBe(1);
});

it('claims nothing from a short series, and no certainty from one without a true value', () => {
  expect(batchMean([600, 700])).toEqual({ value: 650, low: 0, high: Infinity });
  expect(seriesShare([])).toEqual({ value: 0, low: 0, high: 1 });
  expect(seriesShare(Array.from({ length: 400 }, () => false)).high).toBeCloseTo(0.0095, 4);
});

it('holds the true share of a series with long streaks about 19 times in 20', () => {
  const random = new SeededRandom(chooseSeed());
  const hits = Array.from({ length: 400 }, () => {
    let last = random.next() < 0.5;
    const { low, high } = seriesShare(Array.from({ length: 1_000 }, () => (last = random.next() < 0.1 ? !last : last)));
    return low <= 0.5 && 0.5 <= high;
  });
  expect(hits.filter(Boolean).length).toBeGreaterThan(350);
  expect(hits.filter(Boolean).length).toBeLessThan(398);
});
