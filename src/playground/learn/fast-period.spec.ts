import { expect, it } from 'vitest';
import type { Pace } from '../../client/answers.js';
import { fastPeriod } from './fast-period.js';

/** A chain from block 4 on, with periods of 4 blocks and a goal of 2 seconds. */
function paceOf(...periods: [seconds: number, hashes: number][]): Pace {
  let time = 0;
  const blocks = periods.flatMap(([seconds, hashes], period) =>
    [0, 1, 2, 3].map((i) => ({ index: 4 * period + 4 + i, time: (time += seconds), seconds, difficulty: 0, hashes })),
  );
  return { retargetInterval: 4, targetSpacingSeconds: 2, blocks, averageSeconds: 0, nextRetarget: 0, staleShare: 0 };
}

it('finds a period that was too fast, once its adjustment is there', () => {
  expect(fastPeriod(paceOf([1, 100]), 4)).toBeUndefined();
  expect(fastPeriod(paceOf([1, 100], [2, 267]), 4)).toEqual({ before: 100, after: 267 });
});

it('does not credit a rise to miners that joined during its period', () => {
  expect(fastPeriod(paceOf([1, 100], [2, 267], [2, 356]), 5)).toBeUndefined();
  expect(fastPeriod(paceOf([1, 100], [1, 267], [2, 712]), 5)).toEqual({ before: 100, after: 712 });
});

it('counts from the difficulty that the miners met, and ignores a rise that only undoes a fall', () => {
  expect(fastPeriod(paceOf([1, 100], [1, 267], [2, 712]), 7)).toEqual({ before: 267, after: 712 });
  expect(fastPeriod(paceOf([8, 400], [1, 133], [2, 356]), 4)).toBeUndefined();
});

it('does not call blocks too fast that kept the pace, although the difficulty rose', () => {
  expect(fastPeriod(paceOf([2, 100], [2, 133]), 4)).toBeUndefined();
});
