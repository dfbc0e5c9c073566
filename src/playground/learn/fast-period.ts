import type { Pace } from '../../client/answers.js';

/** The expected hashes for a block. */
export interface Period {
  /** For the first block that the new miners worked on. */
  readonly before: number;
  /** After the adjustment at the period's end. */
  readonly after: number;
}

/**
 * Finds the first whole period of the miners that joined at `afterHeight` in which blocks came too fast, and after
 * which mining is harder than when they joined. An adjustment does not measure how long a period's first block took.
 */
export function fastPeriod(pace: Pace, afterHeight: number): Period | undefined {
  const { retargetInterval: length, targetSpacingSeconds, blocks } = pace;
  const before = Math.round(blocks.find(({ index }) => index > afterHeight)?.hashes ?? Infinity);
  for (const [i, first] of blocks.entries()) {
    const [last, next] = [blocks[i + length - 1], blocks[i + length]];
    if (first.index % length !== 0 || first.index < afterHeight || last === undefined || next === undefined) continue;
    const after = Math.round(next.hashes);
    if (last.time - first.time < (length - 1) * (targetSpacingSeconds ?? 0) && after > before) return { before, after };
  }
  return undefined;
}
