import { describe, expect, it } from 'vitest';
import '../../../common/english.js';
import { oddsInWords, roughly } from './odds.js';

describe('the odds shown on the phone', () => {
  it.each([
    [10, 100_000, 'about 1 in 167'],
    [1_000, 150_000, 'about 1 in 3'],
    [1_000, 120_000, 'about 1 in 3'],
    [1_000, 90_000, 'about 1 in 2'],
    [1_000, 55_000, 'about 2 in 3'],
    [1_000, 26_000, 'about 9 in 10'],
    [1_000, 5_000, 'almost certain'],
    [1, 1e9, 'less than 1 in 1,000'],
    [0, 1e9, 'less than 1 in 1,000'],
  ])('describes %i hashes per second at %i hashes per block as "%s"', (triesPerSecond, tries, words) => {
    expect(oddsInWords(triesPerSecond, tries, 60)).toBe(words);
  });

  it.each([
    [0, '0'],
    [7, '7'],
    [4_321, '4,300'],
    [354_321, '350,000'],
    [1_234_567, '1.2 million'],
    [23_456_789, '23 million'],
  ])('rounds %i to "%s"', (value, words) => {
    expect(roughly(value)).toBe(words);
  });
});
