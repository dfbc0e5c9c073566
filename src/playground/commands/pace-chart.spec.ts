import { describe, expect, it } from 'vitest';
import '../../common/english.js';
import { describePace, type BlockTimes } from '../../common/chain-words/block-times.js';
import { cellsOf } from '../../cli/kit/output/cells.js';
import { duration } from '../../cli/kit/output/format.js';
import { paceChart } from './pace-chart.js';

function paceOf(seconds: readonly (number | null)[], more: Partial<BlockTimes> = {}): BlockTimes {
  const blocks = seconds.map((one, i) => ({ index: i + 1, seconds: one, hashes: i < seconds.length / 2 ? 16 : 64 }));
  return { averageSeconds: 5, targetSpacingSeconds: 5, nextRetarget: 20, blocks, ...more };
}

describe('block interval chart', () => {
  it('has a dot for each block, a line for the goal, and bars that grow with the difficulty', () => {
    expect(paceChart(paceOf([null, 5, 0, 10, 5, -3, 60, 2]), 80)).toBe(
      [
        '       12 s│      ▲',
        '           │   ●',
        '           │',
        '           │',
        '           │',
        '       goal│╌●╌╌●╌╌╌',
        '           │',
        '           │       ●',
        '        0 s│  ●  ●',
        '      tries│▂▂▂▂████',
        '      block 1      8',
        '',
      ].join('\n'),
    );
  });

  it('shows as many of the newest blocks as fit', () => {
    const pace = paceOf(Array.from({ length: 10_000 }, (_, i) => i % 9));
    for (const width of [20, 40, 80]) {
      const lines = paceChart(pace, width).split('\n');
      expect(Math.max(...lines.map(cellsOf)), `${width}`).toBeLessThanOrEqual(width);
    }
    expect(paceChart(pace, 80)).toMatch(/block 9,933 +10,000\n$/);
  });

  it('is empty without blocks, and has no dot for the first block', () => {
    expect(paceChart(paceOf([]), 80)).toBe('');
    expect(paceChart(paceOf([null]), 80)).not.toContain('●');
  });

  it('has a summary in words', () => {
    const say = (pace: BlockTimes): string => describePace(pace, duration);
    expect(say(paceOf([]))).toBe('Nothing mined yet.');
    expect(say(paceOf([null], { averageSeconds: null, targetSpacingSeconds: null, nextRetarget: null }))).toBe(
      'The time between blocks will appear after the second block. One in 16 hashes meets the target. The difficulty is fixed.',
    );
    expect(say(paceOf([null, 4, 6, 5]))).toBe(
      'A block every 5 s on average; the goal is 5 s. One in 64 hashes meets the target; at block 1 it was one in 16. The next adjustment is at block 20.',
    );
  });

  it('announces no change of difficulty for the first adjustment', () => {
    const say = (retargetInterval: number) => describePace(paceOf([null, 1], { retargetInterval }), duration);
    expect(say(20)).toMatch(/The first adjustment, at block 20, .* no change before block 40\.$/);
    expect(say(10)).toMatch(/The next adjustment is at block 20\.$/);
  });
});
