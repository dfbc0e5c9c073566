// The limits of completeness proofs (src/consensus/history/README.md).
import type { Rate } from '../../base/common/token-bucket.js';

export const MAX_HISTORY_ENTRIES = 10_000;
export const MAX_HISTORY_MIB = 8;
/** Rate at which a node posts requests, across all callers. */
export const REQUEST_RATE: Rate = { burst: 30, perSecond: 1 / 5 };
/**
 * Rate at which one member's requests are answered, measured by their block times. It exceeds REQUEST_RATE because
 * requests that were posted at different times can be delayed and end up in the same block.
 */
export const ANSWER_RATE: Rate = { burst: 2 * REQUEST_RATE.burst, perSecond: 2 * REQUEST_RATE.perSecond };
/** Maximum number of this node's requests that are not final yet. */
export const MAX_UNFINAL_REQUESTS = REQUEST_RATE.burst;
/** Requests older than this get no new statements. */
export const MAX_REQUEST_AGE_SECONDS = 3_600;
