import type { Hash } from '../../../../consensus/codec.js';
import type { Entry } from '../../../../consensus/transaction.js';
import type { MempoolMetrics, RefusalReason } from '../reports/mempool.metrics.js';
import type { MempoolStore } from './mempool.store.js';
import { Capacity, usageOf, type MempoolLimits } from '../intake/capacity.js';
import type { Pool, PoolEntry } from '../pool.js';

export type Admission = 'accepted' | 'duplicate' | 'full';

/**
 * Valid transactions from one source. `origin` is the id of the peer that sent them, or undefined if they were posted
 * to this node.
 */
export interface Submission {
  readonly transactions: readonly Entry[];
  readonly origin: string | undefined;
  /** If true, the transactions are accepted only if all of them fit into the mempool. */
  readonly isAtomic?: boolean;
  /** If true, the transactions are exempt from the window and from the mempool's limits. */
  readonly isUrgent?: boolean;
  /** Writes more rows in the same SQLite transaction, unless an entry does not fit. It runs again after a rollback. */
  readonly alongside?: (() => void) | undefined;
}

/** Additions to the mempool that are first decided, then written if necessary, and only then applied in memory. */
export class GroupedCommit {
  readonly #added = new Map<Hash, PoolEntry>();
  readonly #acknowledged: Hash[] = [];
  readonly #alongside: (() => void)[] = [];
  readonly #refusals: RefusalReason[] = [];
  readonly addedByOrigin = new Map<string | undefined, Entry[]>();
  /** The entries that do not wait in the backlog. */
  readonly #unheld: Hash[] = [];
  readonly #capacity: Capacity;

  constructor(
    private readonly pool: Pool,
    limits: MempoolLimits,
    private readonly store: MempoolStore,
  ) {
    this.#capacity = new Capacity(pool, limits);
  }

  /**
   * Accepts or refuses each transaction of one submission, in order. Once a transaction does not fit, the later ones
   * are refused too, so that they cannot overtake it.
   * @param mined contains the ids of the submitted transactions that are already on the active chain. It may contain
   * other ids too.
   */
  admit(submission: Submission, mined: ReadonlySet<Hash>): Admission[] {
    const { transactions, origin, isAtomic = false, isUrgent = false, alongside } = submission;
    const source = origin === undefined ? 'post' : 'peer';
    const isKnown = (id: Hash): boolean => mined.has(id) || this.#added.has(id) || this.pool.has(id);
    const known = new Set(transactions.map(({ id }) => id).filter(isKnown));
    const fresh = new Map(transactions.filter(({ id }) => !known.has(id)).map((item) => [item.id, item]));
    let isFull = isAtomic && !this.#capacity.fits(source, usageOf([...fresh.values()]));
    const admissions = transactions.map((transaction): Admission => {
      if (known.has(transaction.id)) return this.#acceptDuplicate(transaction.id, origin);
      // The transaction appears twice in this submission.
      if (this.#added.has(transaction.id)) return 'duplicate';
      const usage = usageOf([transaction]);
      isFull ||= !isUrgent && !this.#capacity.fits(source, usage);
      if (isFull) {
        this.#refusals.push(source === 'post' ? 'full' : 'full-for-gossip');
        return 'full';
      }
      this.#capacity.take(source, usage);
      return this.#accept(transaction, origin);
    });
    const firstRefused = admissions.indexOf('full');
    if (firstRefused < 0 && alongside !== undefined) this.#alongside.push(alongside);
    if (this.pool.hasWindow && (isUrgent || source === 'peer')) {
      for (const { id } of firstRefused < 0 ? transactions : transactions.slice(0, firstRefused)) this.#unheld.push(id);
    }
    return admissions;
  }

  /** The number of entries that write() stores. */
  get unsavedCount(): number {
    return this.pool.unsaved.size + this.#added.size;
  }

  /** Writes the additions, and the pool's unsaved entries, which precede them. Call this inside a transaction. */
  write(): void {
    const { pool, store } = this;
    for (const entry of pool.unsaved) store.save(entry);
    for (const entry of this.#added.values()) store.save(entry);
    for (const id of this.#acknowledged) {
      const entry = this.#added.get(id) ?? pool.entryOf(id);
      if (entry?.isAcknowledged === false) store.save({ ...entry, isAcknowledged: true });
    }
    for (const write of this.#alongside) write();
  }

  /** Updates the in-memory pool. Returns the entries that have entered the queue. */
  apply(): Entry[] {
    for (const entry of this.#added.values()) this.pool.append(entry);
    for (const id of this.#acknowledged) this.pool.acknowledge(id);
    return [...this.pool.enqueue(this.#unheld), ...this.pool.release()];
  }

  report(metrics: MempoolMetrics): void {
    for (const [origin, transactions] of this.addedByOrigin) {
      metrics.added.inc({ source: origin === undefined ? 'post' : 'peer' }, transactions.length);
    }
    for (const reason of this.#refusals) metrics.refused.inc({ reason });
  }

  #accept(transaction: Entry, origin: string | undefined): Admission {
    this.#added.set(transaction.id, this.store.place(transaction, origin === undefined));
    const sameOrigin = this.addedByOrigin.get(origin);
    if (sameOrigin === undefined) this.addedByOrigin.set(origin, [transaction]);
    else sameOrigin.push(transaction);
    return 'accepted';
  }

  /**
   * Handles a duplicate. If the duplicate was posted to this node, the poster is promised that the entry will be kept,
   * so the existing entry is marked as acknowledged.
   */
  #acceptDuplicate(id: Hash, origin: string | undefined): Admission {
    this.#refusals.push('duplicate');
    if (origin === undefined) this.#acknowledged.push(id);
    return 'duplicate';
  }
}
