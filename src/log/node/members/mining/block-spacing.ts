import { medianTimePast, type BlockNode } from '../../../../consensus/block-tree.js';
import type { ConsensusParams } from '../../../../consensus/params.js';
import { buildTemplate } from '../../../../node/core/miner/block-template.js';

/** In a member network, automatic mining keeps block timestamps at most this far ahead of the clock. */
const MAX_AHEAD_MS = 60_000;
/**
 * Mining slows down once block timestamps are this far ahead of the clock. It must slow down before MAX_AHEAD_MS,
 * because timestamps move in whole seconds and their median lags behind.
 */
const SLOW_AHEAD_MS = MAX_AHEAD_MS - 3_000;
/**
 * Block spacing while timestamps are more than SLOW_AHEAD_MS ahead of the clock. A timestamp must exceed the median of
 * the last eleven, which forces timestamps up by one second every six blocks. At six blocks per second, they therefore
 * advance as fast as the clock.
 */
const STEADY_SPACING_MS = 167;
/**
 * Block spacing while block time is more than MAX_AHEAD_MS ahead. It is long enough for the clock to catch up, and
 * short enough that the proposer keeps its role.
 */
const CATCH_UP_SPACING_MS = 400;

/**
 * Returns the earliest valid time of a block on `parent`, in milliseconds, or 0 if the rules do not force block time to
 * advance.
 */
export function forcedBlockTimeMs(parent: BlockNode, params: ConsensusParams): number {
  const { time } = buildTemplate({ parent, params, transactions: [], miner: 'any', extraNonce: 0n, nowMs: 0 }).header;
  return time > medianTimePast(parent, params.medianTimeSpan) ? time * 1000 : 0;
}

/** Returns the minimum delay after the parent for a block whose time is `aheadMs` ahead of the clock. */
export function spacingMs(aheadMs: number): number {
  if (aheadMs > MAX_AHEAD_MS) return CATCH_UP_SPACING_MS;
  return aheadMs > SLOW_AHEAD_MS ? STEADY_SPACING_MS : 0;
}
