import { medianTimePast, type BlockNode } from '../../consensus/block-tree.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { buildTemplate } from './block-template.js';

/** Automatic mining in a member network keeps block time within this distance of the clock. */
const MAX_AHEAD_MS = 60_000;
/** Block time moves in whole seconds and the median lags behind, so slowing down must start before the limit. */
const SLOW_AHEAD_MS = MAX_AHEAD_MS - 3_000;
/**
 * Six blocks move the median of the last eleven block times by one second, so at six blocks per second block time keeps
 * pace with the clock.
 */
const STEADY_SPACING_MS = 167;
/**
 * Block spacing while block time is more than MAX_AHEAD_MS ahead. It is long enough for the clock to catch up, and
 * short enough that no other member takes over the mining.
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
