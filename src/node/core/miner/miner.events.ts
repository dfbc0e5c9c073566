// What the miner tells the rest of the node. The peers listen to `sealed`, to announce a new block.
import { contentsOf } from '../../../common/chain-words/contents.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Transaction } from '../../../consensus/transaction.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { MiningReason } from './scheduling/mining-policy.js';

/**
 * The ways in which a search can end:
 * - `found`: a nonce was found.
 * - `exhausted`: all nonces of the header were tried.
 * - `stale`: the tip changed.
 * - `refreshed`: the template is rebuilt to include new entries, or to pay another key.
 * - `halted`: there is no longer a reason to mine.
 * - `failed`: the hasher could not search.
 */
export const SEARCH_ENDS = ['found', 'exhausted', 'stale', 'refreshed', 'halted', 'failed'] as const;
export type SearchEnd = (typeof SEARCH_ENDS)[number];

/** Describes a search for a block that builds on `parent` and contains `entries` entries and payments. */
export interface SearchStarted {
  readonly parent: BlockNode;
  readonly entries: number;
  /** How many of `entries` are payments. Absent if none is. */
  readonly payments?: number | undefined;
  readonly reason: MiningReason;
  /** The key that a caller has named for the reward, instead of the node's own. */
  readonly payee?: Buffer | undefined;
}

export function countsOf(transactions: readonly Transaction[]): Pick<SearchStarted, 'entries' | 'payments'> {
  const { entries, payments } = contentsOf(transactions);
  return { entries: entries + payments, ...(payments > 0 && { payments }) };
}

/** Each `started` event is followed by exactly one `found` or `cancelled` before the next `started`. */
export interface MinerEventMap {
  /** A search has begun. At difficulty 0 this happens thousands of times a second. */
  readonly started: SearchStarted;
  /**
   * The search found a block, which has been validated and is about to be stored. The block may be sent to peers now,
   * so that this node can get it back from them if it fails before storing it. Not emitted while blocks cannot be
   * stored.
   */
  readonly sealed: VerifiedBlock;
  /**
   * The search found a block, and the chain accepted it as its tip. The chain's own events for the block are emitted
   * first. If the block could not be stored immediately (another program's lock, a full disk), this event is emitted
   * once it is stored.
   */
  readonly found: { readonly node: BlockNode; readonly entries: number };
  /**
   * The search ended without a block. A nonce may still have been found: `end` is `stale` if the tip changed just
   * afterwards, and `failed` if the chain rejected the block.
   */
  readonly cancelled: SearchStarted & { readonly end: Exclude<SearchEnd, 'found'> };
}
