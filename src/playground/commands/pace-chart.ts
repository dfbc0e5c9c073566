import { longestShown, type BlockTimes } from '../../common/chain-words/block-times.js';
import { padStart } from '../../cli/kit/output/cells.js';
import { count, duration } from '../../cli/kit/output/format.js';

const ROWS = 9;
const LABEL_CELLS = 11;
const BARS = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/**
 * Draws a chart with one dot per block. A dot's vertical position shows the time since the previous block, and a line
 * marks the target time. Bars below the chart show each block's difficulty.
 */
export function paceChart(pace: BlockTimes, width: number): string {
  const blocks = pace.blocks.slice(-Math.max(1, width - LABEL_CELLS - 1));
  if (blocks.length === 0) return '';
  const { targetSpacingSeconds: goal } = pace;
  const top = longestShown({ ...pace, blocks });
  const rowOf = (seconds: number): number => Math.round((Math.min(Math.max(seconds, 0), top) / top) * (ROWS - 1));
  const labels = new Map([
    [0, '0 s'],
    [ROWS - 1, duration(top * 1_000).replace('.0 s', ' s')],
    ...(goal === null ? [] : [[rowOf(goal), 'goal'] as const]),
  ]);
  const lines: string[] = [];
  for (let row = ROWS - 1; row >= 0; row--) {
    const empty = goal !== null && row === rowOf(goal) ? '╌' : ' ';
    const cells = blocks.map(({ seconds }) => {
      if (seconds === null || rowOf(seconds) !== row) return empty;
      return seconds > top ? '▲' : '●';
    });
    lines.push(`${padStart(labels.get(row) ?? '', LABEL_CELLS)}│${cells.join('')}`);
  }
  const hardest = Math.max(...blocks.map(({ hashes }) => hashes));
  const bars = blocks.map(({ hashes }) => BARS[Math.ceil((hashes / hardest) * BARS.length) - 1]);
  lines.push(`${padStart('tries', LABEL_CELLS)}│${bars.join('')}`);
  const [from, to] = [count(blocks[0]!.index), count(blocks.at(-1)!.index)];
  const available = blocks.length - from.length;
  lines.push(`${padStart('block', LABEL_CELLS)} ${available > to.length ? from + padStart(to, available) : to}`);
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`;
}
