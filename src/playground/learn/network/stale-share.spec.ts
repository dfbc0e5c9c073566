import { expect, it } from 'vitest';
import { estimatedPercent, stalePercent, tallyOf, type FoundBlock } from './stale-share.js';

function blockOf(hash: string, height: number, receivedMs: Record<string, number>): FoundBlock {
  return { hash, height, miner: '', receivedMs: new Map(Object.entries(receivedMs)) };
}

it('counts a stale block that only its miner has, and times each block from its first node', () => {
  const blocks = [
    blockOf('second', 8, { A: 3_300, B: 3_000 }),
    blockOf('lost', 7, { C: 0 }),
    blockOf('first', 7, { A: 200, B: 500 }),
    blockOf('late', 8, { C: 3_000 }),
    blockOf('third', 9, { A: 4_000, B: 9_000 }),
  ];
  const tally = tallyOf(blocks, new Set(['first', 'second', 'third']));
  expect(tally.heights.map((rivals) => rivals.map(({ hash }) => hash))).toEqual([
    ['first', 'lost'],
    ['second', 'late'],
    ['third'],
  ]);
  expect(tally).toMatchObject({ found: 5, stale: 2, intervalMs: 1_000 });
  expect(stalePercent(tally)).toBe(40);
});

it('leaves the rests between the first and the last block out of the pace', () => {
  const blocks = [10_000, 11_000, 132_000].map((ms, i) => blockOf(String(i), i, { A: ms }));
  const rests = [
    { fromMs: 0, toMs: 9_000 },
    { fromMs: 11_500, toMs: 131_500 },
    { fromMs: 133_000, toMs: Infinity },
  ];
  expect(tallyOf(blocks, new Set(), rests).intervalMs).toBe(1_000);
});

it('has no pace and no stale blocks at the start', () => {
  expect(stalePercent(tallyOf([], new Set()))).toBe(0);
  expect(tallyOf([blockOf('first', 1, { A: 5 })], new Set()).intervalMs).toBeUndefined();
});

it.each([
  [0, 1_000, 0],
  [300, 1_000, 23],
  [1_000, 1_000, 50],
  [12_600, 600_000, 2],
])('estimates for a delay of %d ms and a block every %d ms that %d percent are stale', (delayMs, intervalMs, n) => {
  expect(estimatedPercent(delayMs, intervalMs)).toBe(n);
});
