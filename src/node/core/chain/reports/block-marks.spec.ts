import { expect, it } from 'vitest';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { blockMarks } from './block-marks.js';

/** Returns the marks of a chain that has left the common one after `forkHeight`. */
function marksOf(tipHeight: number, forkHeight = Infinity): ReturnType<typeof blockMarks> {
  const hashAt = (height: number): string => (height + Number(height > forkHeight)).toString(16).padStart(64, '0');
  return blockMarks(tipHeight, (height) => ({ height, hash: hashAt(height) }) as BlockNode);
}

/** Decides as the dashboards do. */
function showsFork(...chains: ReturnType<typeof blockMarks>[]): boolean {
  const values = chains.flatMap((marks) => [...marks].map(({ value }) => value));
  return new Set(values).size > new Set(values.map((value) => Math.floor(value / 1e6))).size;
}

it.each([
  [1, 1, 0],
  [1001, 1064, 1000],
  [20, 100, 0],
  [300, 4000, 200],
])('tips at %i and %i that have parted after block %i show a fork', (one, other, forkHeight) => {
  expect(showsFork(marksOf(one, forkHeight), marksOf(other))).toBe(true);
});

it('a node that is only behind shows no fork', () => {
  for (const height of [0, 1, 63, 64, 4095, 9999]) expect(showsFork(marksOf(height), marksOf(10_000))).toBe(false);
});

it('a chain of any length has at most 96 series', () => {
  const seriesOf = (height: number): string[] => [...marksOf(height)].map(({ step, slot }) => `${step} ${slot}`);
  expect(new Set(seriesOf(5000)).size).toBe(96);
  expect(seriesOf(7_654_321).toSorted()).toEqual(seriesOf(5000).toSorted());
});
