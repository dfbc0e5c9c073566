import { expect, it } from 'vitest';
import { MAX } from '../../client/lab/lab-limits.js';
import { spreadOf } from './spread.js';

const spread = (storedMs: Record<string, number>): unknown => [...spreadOf(new Map(Object.entries(storedMs)))].flat();

it('counts from the first node, and leaves out those that catch up later', () => {
  expect(spread({ D: 780_000, B: 1_024, A: 1_000, E: 780_010 })).toEqual(['A', 0, 'B', 24]);
  expect(spread({})).toEqual([]);
});

it('follows a block over the slowest links', () => {
  const hopMs = MAX.delayMs + 100;
  expect(spread({ A: 0, B: hopMs, C: 2 * hopMs })).toEqual(['A', 0, 'B', hopMs, 'C', 2 * hopMs]);
});
