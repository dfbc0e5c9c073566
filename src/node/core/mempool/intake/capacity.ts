export interface MempoolLimits {
  readonly maxTransactions: number;
  /** Maximum total encoded size of all transactions. */
  readonly maxBytes: number;
}

export interface MempoolUsage {
  readonly transactions: number;
  readonly bytes: number;
}

/**
 * Retry delay suggested to a client when the mempool is full. Blocks arrive within seconds, and each one frees
 * capacity.
 */
export const RETRY_AFTER_SECONDS = 10;

export type EntrySource = 'post' | 'peer';

interface Occupancy {
  readonly acknowledged: MempoolUsage;
  readonly gossiped: MempoolUsage;
  readonly hasWindow: boolean;
}

/**
 * Decides whether entries fit. Existing entries are never evicted to free capacity.
 *
 * Without a window, entries from peers fit only until the mempool is four fifths full, which leaves a fifth for this
 * node's own users. With a window, the limits are for those users alone, and peers get a fifth in addition. A proposer
 * with a full backlog must still accept the other nodes' windows.
 */
export class Capacity {
  readonly #used: Record<EntrySource, MempoolUsage>;
  readonly #hasWindow: boolean;

  constructor(
    { acknowledged, gossiped, hasWindow }: Occupancy,
    private readonly limits: MempoolLimits,
  ) {
    this.#used = { post: acknowledged, peer: gossiped };
    this.#hasWindow = hasWindow;
  }

  fits(source: EntrySource, more: MempoolUsage): boolean {
    const { post, peer } = this.#used;
    if (!this.#hasWindow) return this.#isWithin(sumOf(sumOf(post, peer), more), source === 'post' ? 1 : 0.8);
    if (source === 'post') return this.#isWithin(sumOf(post, more), 1);
    // A fifth of a tiny mempool may be smaller than one entry.
    return peer.transactions === 0 || this.#isWithin(sumOf(peer, more), 0.2);
  }

  /** Counts entries that are not in the pool yet. */
  take(source: EntrySource, more: MempoolUsage): void {
    this.#used[source] = sumOf(this.#used[source], more);
  }

  #isWithin({ transactions, bytes }: MempoolUsage, share: number): boolean {
    const { maxTransactions, maxBytes } = this.limits;
    return transactions <= Math.ceil(maxTransactions * share) && bytes <= Math.ceil(maxBytes * share);
  }
}

export function usageOf(entries: readonly { readonly bytes: Uint8Array }[]): MempoolUsage {
  return { transactions: entries.length, bytes: entries.reduce((sum, { bytes }) => sum + bytes.length, 0) };
}

function sumOf(one: MempoolUsage, other: MempoolUsage): MempoolUsage {
  return { transactions: one.transactions + other.transactions, bytes: one.bytes + other.bytes };
}
