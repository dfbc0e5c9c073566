import type { Hash } from '../../../../consensus/codec.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import { sourceOf } from '../intake/capacity.js';
import type { Outcome } from '../mempool.events.js';
import type { PoolEntry } from '../pool.js';
import type { MempoolMetrics, RefusalReason } from '../reports/mempool.metrics.js';
import type { MempoolStore } from './mempool.store.js';

/**
 * Valid transactions from one source. `origin` is the id of the peer that sent them, or undefined if they were posted
 * to this node.
 */
export interface Submission {
  readonly transactions: readonly Poolable[];
  readonly origin: string | undefined;
  /** If true, the transactions are accepted only if all of them fit into the mempool. */
  readonly isAtomic?: boolean;
  /** If true, the transactions are exempt from the window and from the mempool's limits. */
  readonly isUrgent?: boolean;
  /** Writes more rows in the same SQLite transaction, unless anything is turned away. It runs again after a rollback. */
  readonly alongside?: ((hasAdded: boolean) => void) | undefined;
}

export interface Request extends Submission {
  readonly bytes: number;
  readonly resolve: (outcomes: readonly Outcome[]) => void;
  readonly reject: (fault: unknown) => void;
}

/** What becomes of a submission's new transactions, up to the first that does not fit into the mempool. */
export type Admitted = ReadonlyMap<Hash, Outcome>;

/** The submissions that share one commit, and what has been decided about them. It changes neither disk nor pool. */
export class GroupedCommit {
  readonly added = new Map<Hash, PoolEntry>();
  readonly addedByOrigin = new Map<string | undefined, Poolable[]>();
  /** Duplicates that were posted here. The poster is promised that they are kept, so they become acknowledged. */
  readonly postedAgain: Hash[] = [];
  /** The entries that do not wait in the backlog. */
  readonly sharedAtOnce: Hash[] = [];
  readonly alongside: (() => void)[] = [];
  isWritten = false;
  readonly #outcomes = new Map<Submission, Outcome[]>();
  readonly #refusals: RefusalReason[] = [];

  constructor(
    readonly submissions: readonly Request[],
    private readonly store: MempoolStore,
  ) {}

  get ids(): Hash[] {
    return this.submissions.flatMap(({ transactions }) => transactions.map(({ id }) => id));
  }

  get hasPost(): boolean {
    return this.submissions.some(({ origin }) => origin === undefined);
  }

  /**
   * Records the outcome for each transaction of one submission.
   * @param fresh those that are not duplicates, in order.
   */
  add(submission: Submission, fresh: ReadonlyMap<Hash, Poolable>, admitted: Admitted): void {
    const { transactions, origin, isUrgent = false, alongside } = submission;
    const outcomes = transactions.map((transaction): Outcome => {
      if (!fresh.has(transaction.id)) return this.#refuseDuplicate(transaction.id, origin);
      // The transaction appears twice in this submission.
      if (this.added.has(transaction.id)) return 'duplicate';
      const outcome = admitted.get(transaction.id) ?? 'full';
      if (outcome === 'accepted') return this.#accept(transaction, origin);
      if (typeof outcome === 'object') this.#refusals.push(outcome.code);
      else this.#refusals.push(origin === undefined ? 'full' : 'full-for-gossip');
      return outcome;
    });
    this.#outcomes.set(submission, outcomes);
    const hasAll = outcomes.every((outcome) => outcome === 'accepted' || outcome === 'duplicate');
    if (hasAll && alongside !== undefined) this.alongside.push(() => alongside(outcomes.includes('accepted')));
    if (!isUrgent && origin === undefined) return;
    const firstRefused = outcomes.indexOf('full');
    for (const { id } of firstRefused < 0 ? transactions : transactions.slice(0, firstRefused))
      this.sharedAtOnce.push(id);
  }

  answerSubmitters(metrics: MempoolMetrics): void {
    for (const [origin, { length }] of this.addedByOrigin) metrics.added.inc({ source: sourceOf(origin) }, length);
    for (const reason of this.#refusals) metrics.refused.inc({ reason });
    for (const request of this.submissions) request.resolve(this.#outcomes.get(request)!);
  }

  #accept(transaction: Poolable, origin: string | undefined): Outcome {
    this.added.set(transaction.id, this.store.place(transaction, origin === undefined));
    const sameOrigin = this.addedByOrigin.get(origin);
    if (sameOrigin === undefined) this.addedByOrigin.set(origin, [transaction]);
    else sameOrigin.push(transaction);
    return 'accepted';
  }

  #refuseDuplicate(id: Hash, origin: string | undefined): Outcome {
    this.#refusals.push('duplicate');
    if (origin === undefined) this.postedAgain.push(id);
    return 'duplicate';
  }
}
