import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { SignatureThread } from '../../../base/signatures/signature-thread.js';
import { MAX_BLOCK_TRANSACTIONS } from '../../../../consensus/block.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { CheckedSignatures } from '../../../../consensus/verify-block.js';

/** Number of signatures checked per event-loop iteration. This takes about 10 ms on an idle machine. */
export const SIGNATURES_PER_ITERATION = 100;
/**
 * Number of checked entries to remember: enough for two full blocks. Two nodes that mine concurrently put the same
 * entries into their blocks, and either block may arrive first.
 */
const RECENT = 2 * MAX_BLOCK_TRANSACTIONS;

/**
 * Tracks entries whose signatures are already verified and need no second check. These are the most recently
 * verified ones, plus the entries of every collection passed to trust().
 */
export class SignatureMemory implements CheckedSignatures {
  /** Only a node in its own process sets this. A browser has no such thread, and a simulation must be repeatable. */
  thread: SignatureThread | undefined;
  readonly #recent = new BoundedMap<Hash, true>(RECENT);
  readonly #others: Pick<CheckedSignatures, 'has'>[] = [];

  has(id: Hash): boolean {
    return this.#recent.has(id) || this.#others.some((other) => other.has(id));
  }

  add(id: Hash): void {
    this.#recent.set(id, true);
  }

  /** Treats every entry in `other` as checked. */
  trust(other: Pick<CheckedSignatures, 'has'>): void {
    this.#others.push(other);
  }
}
