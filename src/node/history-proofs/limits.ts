// The limits of completeness proofs (docs/history-formats.md).
import type { Rate } from '../common/token-bucket.js';

export const MAX_HISTORY_ENTRIES = 10_000;
export const MAX_HISTORY_MIB = 8;
/** Requests that a node posts, whoever asks. */
export const REQUEST_RATE: Rate = { burst: 30, perSecond: 1 / 5 };
/** Requests of one member that the others answer, by block time. Higher, because delayed requests can share a block. */
export const ANSWER_RATE: Rate = { burst: 2 * REQUEST_RATE.burst, perSecond: 2 * REQUEST_RATE.perSecond };
/** Requests of this node that are not final yet. */
export const MAX_UNFINAL_REQUESTS = REQUEST_RATE.burst;
/** Older requests get no new statements. */
export const MAX_REQUEST_AGE_SECONDS = 3_600;
