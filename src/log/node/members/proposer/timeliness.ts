import type { BlockNode } from '../../../../consensus/block-tree.js';
import { earliestBlockTime } from '../../../../consensus/check-header.js';
import type { ConsensusParams } from '../../../../consensus/params.js';

/** Exceeds CLOCK_SPREAD_MS by more than the 60 s by which block time may lead the clock without fast blocks. */
const TIME_TOLERANCE_MS = 10 * 60_000;

export type Timeliness = 'timely' | 'forced' | 'wrong';

/**
 * Compares a block's time with the clock. `forced` means that the block is too far ahead, but has the earliest valid
 * time. Such a block must be accepted, because the final block may already be dated far ahead.
 */
export function timelinessOf(
  { time }: BlockNode,
  parent: BlockNode,
  params: ConsensusParams,
  nowMs: number,
): Timeliness {
  const aheadMs = time * 1000 - nowMs;
  if (Math.abs(aheadMs) <= TIME_TOLERANCE_MS) return 'timely';
  return aheadMs > 0 && time === earliestBlockTime(parent, params) ? 'forced' : 'wrong';
}
