import type { Pace } from '../../client/answers.js';

/** A period between two adjustments of the difficulty. */
export interface Period {
  /** The expected hashes for one of its blocks. */
  readonly before: number;
  /** The same after the adjustment at its end. */
  readonly after: number;
}

/**
 * Finds the first period whose blocks came too fast, so that the difficulty rose. Only periods count whose measured
 * blocks were all found after `afterHeight`. The adjustment does not measure how long a period's first block took.
 */
export function fastPeriod(pace: Pace, afterHeight: number): Period | undefined {
  const { retargetInterval: length, targetSpacingSeconds, blocks } = pace;
  for (const [i, first] of blocks.entries()) {
    const [last, next] = [blocks[i + length - 1], blocks[i + length]];
    if (first.index % length !== 0 || first.index < afterHeight || last === undefined || next === undefined) continue;
    const isFast = last.time - first.time < (length - 1) * (targetSpacingSeconds ?? 0);
    if (isFast) return { before: Math.round(first.hashes), after: Math.round(next.hashes) };
  }
  return undefined;
}
