// The limits of completeness proofs (src/log/consensus/history/README.md). None of them uses block time, which is only
// the miner's claim.
import type { Rate } from '../../../../node/base/common/limits/token-bucket.js';

/** The size of a part. Members must end a part at the same entry, so these two values never change. */
export const MAX_HISTORY_ENTRIES = 10_000;
export const MAX_HISTORY_MIB = 8;
/** Rate at which a node posts requests, across all callers. */
export const REQUEST_RATE: Rate = { burst: 30, perSecond: 1 / 5 };
/**
 * Rate at which a node answers one member's requests. It exceeds REQUEST_RATE because requests that were posted at
 * different times can be delayed and become final together.
 */
export const ANSWER_RATE: Rate = { burst: 2 * REQUEST_RATE.burst, perSecond: 2 * REQUEST_RATE.perSecond };
/** Maximum number of this node's requests that are not final yet. */
export const MAX_UNFINAL_REQUESTS = REQUEST_RATE.burst;
/** Only this many of a member's latest requests get new statements. */
export const MAX_OPEN_REQUESTS = ANSWER_RATE.burst;
/**
 * Requests that are further below the final block get no new statements. This bounds what a node reads after a restart.
 * It is one hour at six blocks per second, and four and a half minutes at 80 fast blocks per second.
 */
export const MAX_REQUEST_AGE_BLOCKS = 21_600;
