import { medianTimePast, type BlockNode } from '../../consensus/block-tree.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { buildTemplate } from './block-template.js';

/** Automatic mining in a member network keeps block time within this distance of the clock. */
const MAX_AHEAD_MS = 60_000;
/** Block time moves in whole seconds and follows the median late, so slowing down has to start before the limit. */
const SLOW_AHEAD_MS = MAX_AHEAD_MS - 3_000;
/** Six blocks move the median of eleven by one second. */
const STEADY_SPACING_MS = 167;
/** Beyond the limit, mining continues at a rate that lets the clock catch up, and that triggers no takeover. */
const CATCH_UP_SPACING_MS = 400;

/** The time that a block on `parent` gets at least, in milliseconds. 0 if the rules let block time stand still. */
export function forcedBlockTimeMs(parent: BlockNode, params: ConsensusParams): number {
  const { time } = buildTemplate({ parent, params, transactions: [], miner: 'any', extraNonce: 0n, nowMs: 0 }).header;
  return time > medianTimePast(parent, params.medianTimeSpan) ? time * 1000 : 0;
}

/** How long after its parent a block may be mined whose time is `aheadMs` ahead of the clock. */
export function spacingMs(aheadMs: number): number {
  if (aheadMs > MAX_AHEAD_MS) return CATCH_UP_SPACING_MS;
  return aheadMs > SLOW_AHEAD_MS ? STEADY_SPACING_MS : 0;
}
