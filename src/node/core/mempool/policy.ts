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

/**
 * Entries from peers may fill four fifths of the mempool. The last fifth is reserved for entries posted to this node.
 * However many entries peers send, this node's own users can therefore post until they have filled that fifth
 * themselves.
 */
export function limitsForGossip({ maxTransactions, maxBytes }: MempoolLimits): MempoolLimits {
  return { maxTransactions: Math.ceil(maxTransactions * 0.8), maxBytes: Math.ceil(maxBytes * 0.8) };
}

/** Reports whether `more` fits in addition to `usage`. Existing entries are never evicted to free capacity. */
export function hasCapacity(usage: MempoolUsage, more: MempoolUsage, limits: MempoolLimits): boolean {
  return (
    usage.transactions + more.transactions <= limits.maxTransactions && usage.bytes + more.bytes <= limits.maxBytes
  );
}
