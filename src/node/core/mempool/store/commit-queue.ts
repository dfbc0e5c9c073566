/*
 * A posted entry is on disk before it enters the mempool, and thus before any peer or block has it.
 *
 * With members, most entries are in a block within milliseconds, so their rows would be deleted as soon as they were
 * written. A peer's entry therefore stays unsaved, in memory only. That is safe, because the peer sends its queue again
 * in each session. Every commit writes all unsaved entries, so a posted entry never reaches the disk without the entries
 * before it.
 */
import type { ChainService } from '../../chain/chain.service.js';
import type { Clock, Timer } from '../../../base/common/clock.js';
import type { Entry } from '../../../../consensus/transaction.js';
import { DatabaseBusyError } from '../../../base/storage/storage-errors.js';
import type { Durability } from '../../../base/storage/transact.js';
import { GroupedCommit, type Admission, type Submission } from './grouped-commit.js';
import type { MempoolMetrics } from '../reports/mempool.metrics.js';
import type { MempoolStore } from './mempool.store.js';
import { usageOf, type MempoolLimits } from '../intake/capacity.js';
import type { Pool } from '../pool.js';

/**
 * Size limits of one commit. A commit of this size takes tens of milliseconds. A commit always includes at least one
 * submission, however large.
 */
const COMMIT_ENTRIES = 1_000;
const COMMIT_BYTES = 2 * 1024 * 1024;
/** A commit is postponed as long as each event-loop iteration brings more submissions, but for at most this long. */
const GATHER_MS = 5;
/** Retry interval and timeout for a commit while another program has the database locked. */
const BUSY_RETRY_MS = 50;
const BUSY_TIMEOUT_MS = 1_000;
/** An unsaved entry that is still pending after one to two times this interval is written. */
export const SAVE_AFTER_MS = 5_000;
/** A mempool that is larger than this writes each entry at once, which bounds the unsaved part of a commit. */
const UNSAVED_ENTRIES = 10_000;
const UNSAVED_BYTES = 4 * 1024 * 1024;

export interface CommitQueueOptions {
  readonly pool: Pool;
  readonly limits: MempoolLimits;
  readonly chain: Pick<ChainService, 'entries'>;
  readonly store: MempoolStore;
  readonly clock: Clock;
  readonly metrics: MempoolMetrics;
  /** Called once per fault, however many submissions it affects. */
  readonly fault: (error: Error) => void;
  /**
   * Called once for each source of the added transactions. `origin` is the id of the peer that sent
   * them, or undefined if they were posted to this node.
   */
  readonly added: (transactions: readonly Entry[], origin: string | undefined) => void;
  readonly queued: (entries: readonly Entry[]) => void;
}

interface Request extends Submission {
  readonly bytes: number;
  readonly resolve: (admissions: readonly Admission[]) => void;
  readonly reject: (fault: unknown) => void;
}

/** Queues submissions for the next commit, so that a burst of them shares one fsync. */
export class CommitQueue {
  readonly #options: CommitQueueOptions;
  #waiting: Request[] = [];
  #timer: Timer | undefined;
  /** Monotonic time at which the database was first found locked. */
  #busySinceMs: number | undefined;
  #saveTimer: Timer | undefined;
  #isClosing = false;

  constructor(options: CommitQueueOptions) {
    this.#options = options;
  }

  /**
   * Resolves with the result for each transaction, after the commit if one is needed. Rejects only on an internal
   * fault, in which case none of the transactions is kept.
   */
  submit(submission: Submission): Promise<readonly Admission[]> {
    return new Promise((resolve, reject) => {
      const { bytes } = usageOf(submission.transactions);
      this.#waiting.push({ ...submission, bytes, resolve, reject });
      this.#schedule(0);
    });
  }

  /** Commits all unsaved entries and queued submissions now, without retrying if the database is locked. */
  close(): void {
    this.#isClosing = true;
    this.#saveTimer?.cancel();
    if (this.#options.pool.unsaved.size > 0) this.#saveInBackground();
    this.#timer?.cancel();
    this.#timer = undefined;
    while (this.#waiting.length > 0) this.#commit(this.#take());
  }

  #schedule(delayMs: number): void {
    this.#timer ??= this.#options.clock.after(delayMs, () => this.#gather(0, this.#options.clock.monotonicMs()));
  }

  /**
   * Commits once the queue stops growing or GATHER_MS has passed.
   * @param seen the queue length in the previous event-loop iteration.
   */
  #gather(seen: number, sinceMs: number): void {
    const { clock } = this.#options;
    const { length } = this.#waiting;
    if (length > seen && clock.monotonicMs() - sinceMs < GATHER_MS) {
      this.#timer = clock.after(0, () => this.#gather(length, sinceMs));
      return;
    }
    this.#timer = undefined;
    const requests = this.#take();
    if (this.#waiting.length > 0) this.#schedule(0);
    this.#commit(requests);
  }

  #take(): Request[] {
    let entries = 0;
    let bytes = 0;
    const end = this.#waiting.findIndex((request, index) => {
      entries += request.transactions.length;
      bytes += request.bytes;
      return index > 0 && (entries > COMMIT_ENTRIES || bytes > COMMIT_BYTES);
    });
    return this.#waiting.splice(0, end < 0 ? this.#waiting.length : end);
  }

  #commit(requests: readonly Request[]): void {
    const { pool, limits, chain, store, metrics, added, queued } = this.#options;
    const commit = new GroupedCommit(pool, limits, store);
    const hasPost = requests.some(({ origin }) => origin === undefined);
    const mustWrite = hasPost || !this.#mayLeaveUnsaved;
    let admissions: Admission[][];
    try {
      const mined = chain.entries.confirmedAmong(
        requests.flatMap(({ transactions }) => transactions.map(({ id }) => id)),
      );
      admissions = requests.map((request) => commit.admit(request, mined));
      if (mustWrite) this.#write(commit, hasPost ? 'now' : 'soon');
    } catch (error) {
      this.#failed(requests, error);
      return;
    }
    const entered = commit.apply();
    if (mustWrite) pool.markSaved();
    else this.#watchUnsaved();
    queued(entered);
    commit.report(metrics);
    for (const [index, { resolve }] of requests.entries()) resolve(admissions[index]!);
    for (const [origin, transactions] of commit.addedByOrigin) added(transactions, origin);
  }

  get #mayLeaveUnsaved(): boolean {
    const { pool } = this.#options;
    const isSmall = pool.size < UNSAVED_ENTRIES && pool.bytes < UNSAVED_BYTES;
    return pool.hasWindow && isSmall && !this.#isClosing;
  }

  #write(commit: GroupedCommit, durability: Durability): void {
    const { store, metrics } = this.#options;
    const startedMs = performance.now();
    store.transact(() => commit.write(), durability);
    this.#busySinceMs = undefined;
    store.checkFiles();
    if (commit.unsavedCount === 0) return;
    metrics.commitSize.observe(commit.unsavedCount);
    metrics.commitSeconds.observe((performance.now() - startedMs) / 1000);
  }

  /** Checks the age of the unsaved entries periodically, for as long as there are any. */
  #watchUnsaved(): void {
    const { clock, pool } = this.#options;
    if (pool.unsaved.size === 0) return;
    this.#saveTimer ??= clock.after(SAVE_AFTER_MS, () => {
      this.#saveTimer = undefined;
      if (clock.monotonicMs() >= pool.unsavedSinceMs + SAVE_AFTER_MS) this.#saveInBackground();
      this.#watchUnsaved();
    });
  }

  #saveInBackground(): void {
    // #failed() has reported the fault, and the entries stay unsaved.
    this.submit({ transactions: [], origin: undefined }).catch(() => undefined);
  }

  #failed(requests: readonly Request[], error: unknown): void {
    if (error instanceof DatabaseBusyError && !this.#isClosing) {
      const nowMs = this.#options.clock.monotonicMs();
      this.#busySinceMs ??= nowMs;
      // Other programs usually hold their locks only briefly, so retry.
      if (nowMs - this.#busySinceMs < BUSY_TIMEOUT_MS) {
        this.#tryAgain(requests);
        return;
      }
    }
    // Submissions that are still queued have met the same lock. A later one gets its own time for retries.
    if (this.#waiting.length === 0) this.#busySinceMs = undefined;
    this.#options.fault(error as Error);
    for (const { reject } of requests) reject(error);
  }

  #tryAgain(requests: readonly Request[]): void {
    this.#waiting = [...requests, ...this.#waiting];
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#schedule(BUSY_RETRY_MS);
  }
}
