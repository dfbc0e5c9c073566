import { expect, it } from 'vitest';
import { FinalBlockWait } from './final-block-wait.js';

const TIMEOUT_MS = 250;

/** Returns the wait after each step. The steps are 100 ms apart, and give the heights of the tip and the final block. */
function waitsOf(tips: readonly number[], finals: readonly number[]): number[] {
  let step = 0;
  const hasBlock = (hash: string): boolean => Number(hash) <= tips[step]!;
  const wait = new FinalBlockWait({ monotonicMs: () => 100 * step }, hasBlock);
  return finals.map(String).map((hash, at) => {
    step = at;
    return wait.update(hasBlock(hash) ? undefined : hash, TIMEOUT_MS);
  });
}

it('counts until the block has arrived, although newer blocks become final', () => {
  expect(waitsOf([1, 1, 2, 5, 9], [1, 7, 8, 9, 9])).toEqual([0, 0, 100, 200, 0]);
});

it('goes on counting after a late block, until a block arrives in time', () => {
  expect(waitsOf([1, 1, 1, 5, 6, 8], [5, 6, 7, 8, 9, 9])).toEqual([0, 100, 200, 300, 400, 0]);
});

it('does not add up the waits of a node that keeps its distance', () => {
  expect(waitsOf([1, 2, 3, 4, 5, 6], [3, 4, 5, 6, 7, 8])).toEqual([0, 100, 0, 100, 0, 100]);
});
