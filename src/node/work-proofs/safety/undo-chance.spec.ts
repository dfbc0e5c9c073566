import { describe, expect, it } from 'vitest';
import { howOften, undoChance } from './undo-chance.js';

describe('the chance to undo an entry', () => {
  // The expected values were computed with exact fractions from the formula of Grunspan and Perez-Marco.
  it.each([
    [0.1, 0, 1],
    [0.1, 1, 0.2],
    [0.1, 2, 0.056],
    [0.1, 3, 0.01712],
    [0.1, 6, 0.0005914],
    [0.1, 10, 0.0000079],
    [0.3, 1, 0.6],
    [0.3, 3, 0.32616],
    [0.3, 6, 0.1564496],
    [0.3, 10, 0.0651067],
    [0.3, 50, 0.0000311],
    [0.45, 340, 0.0089679],
  ])('with a share of %f against %i blocks is %f', (share, confirmations, chance) => {
    expect(undoChance(share, confirmations).toFixed(7)).toBe(chance.toFixed(7));
  });

  it('is 1 with at least half of the hash rate, and 0 with none', () => {
    for (const share of [0.5, 0.7, 1]) expect(undoChance(share, 1_000)).toBe(1);
    expect(undoChance(0, 1)).toBe(0);
  });

  it('keeps decreasing at values that a subtraction would round to zero or below', () => {
    expect(undoChance(0.3, 1_000) / 8.461850073815669e-78).toBeCloseTo(1, 9);
    let before = 1;
    for (const confirmations of [60, 200, 1_000, 2_000]) {
      const chance = undoChance(0.3, confirmations);
      expect(chance).toBeGreaterThan(0);
      expect(chance).toBeLessThan(before);
      before = chance;
    }
    expect(undoChance(0.3, 1_000_000)).toBe(0);
    expect(undoChance(0.4999999, 1_000_000)).toBeCloseTo(1, 2);
  });

  it('is described in words', () => {
    expect([1, 0.1564, 0.056, 0.0005914, 1e-12].map(howOften)).toEqual([
      'always',
      '16 times in 100',
      'once in 18 attempts',
      'once in 1,700 attempts',
      'practically never',
    ]);
  });
});
