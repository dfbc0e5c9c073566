import type { Clock, Timer } from '../../../base/common/time/clock.js';
import type { Faults } from '../../../base/common/faults.js';
import { DatabaseBusyError } from '../../../base/storage/storage-errors.js';
import { usageOf } from '../intake/capacity.js';
import type { Outcome } from '../mempool.events.js';
import type { GroupedCommit, Request, Submission } from './grouped-commit.js';
import type { PoolStorage } from './pool-storage.js';

/** A commit of this size takes tens of milliseconds. It always includes at least one submission, however large. */
const COMMIT_ENTRIES = 1_000;
const COMMIT_BYTES = 2 * 1024 * 1024;
/** A commit is postponed as long as each event-loop iteration brings more submissions, but for at most this long. */
const GATHER_MS = 5;
/** Retry interval and timeout for a commit while another program has the database locked. */
const BUSY_RETRY_MS = 50;
const BUSY_TIMEOUT_MS = 1_000;
/** An unsaved entry that is still pending after one to two times this interval is written. */
export const SAVE_AFTER_MS = 5_000;

/** Queues submissions for the next commit, so that a burst of them shares one fsync. */
export class CommitQueue {
  #waiting: Request[] = [];
  #timer: Timer | undefined;
  /** Monotonic time at which the database was first found locked. */
  #busySinceMs: number | undefined;
  #saveTimer: Timer | undefined;
  #isClosing = false;

  /** @param admit decides, writes and answers one group. If it throws, it must have changed nothing. */
  constructor(
    private readonly storage: PoolStorage,
    private readonly clock: Clock,
    private readonly faults: Faults,
    private readonly admit: (group: GroupedCommit) => void,
  ) {}

  /**
   * Resolves with the result for each transaction, after the commit if one is needed. Rejects only on an internal
   * fault, in which case none of the transactions is kept.
   */
  submit(submission: Submission): Promise<readonly Outcome[]> {
    return new Promise((resolve, reject) => {
      const { bytes } = usageOf(submission.transactions);
      this.#waiting.push({ ...submission, bytes, resolve, reject });
      this.#schedule(0);
    });
  }

  /** Commits all unsaved entries and queued submissions now, without retrying if the database is locked. */
  close(): void {
    this.#isClosing = true;
    this.storage.mayDeferPeerEntries = false;
    this.#saveTimer?.cancel();
    if (this.storage.unsavedSinceMs !== undefined) this.#saveInBackground();
    this.#timer?.cancel();
    this.#timer = undefined;
    while (this.#waiting.length > 0) this.#commit(this.#take());
  }

  #schedule(delayMs: number): void {
    this.#timer ??= this.clock.after(delayMs, () => this.#gather(0, this.clock.monotonicMs()));
  }

  /**
   * Commits once the queue stops growing or GATHER_MS has passed.
   * @param seen the queue length in the previous event-loop iteration.
   */
  #gather(seen: number, sinceMs: number): void {
    const { clock } = this;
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
    const group = this.storage.newGroup(requests);
    try {
      this.admit(group);
      if (!group.isWritten) this.#watchUnsaved();
    } catch (error) {
      this.#failed(requests, error);
    }
    if (group.isWritten) this.#busySinceMs = undefined;
  }

  /** Checks the age of the unsaved entries periodically, for as long as there are any. */
  #watchUnsaved(): void {
    const { clock, storage } = this;
    if (storage.unsavedSinceMs === undefined) return;
    this.#saveTimer ??= clock.after(SAVE_AFTER_MS, () => {
      this.#saveTimer = undefined;
      if (clock.monotonicMs() >= (storage.unsavedSinceMs ?? Infinity) + SAVE_AFTER_MS) this.#saveInBackground();
      this.#watchUnsaved();
    });
  }

  #saveInBackground(): void {
    // #failed() has reported the fault, and the entries stay unsaved.
    this.submit({ transactions: [], origin: undefined }).catch(() => undefined);
  }

  #failed(requests: readonly Request[], error: unknown): void {
    if (error instanceof DatabaseBusyError && !this.#isClosing) {
      const nowMs = this.clock.monotonicMs();
      this.#busySinceMs ??= nowMs;
      // Other programs usually hold their locks only briefly, so retry.
      if (nowMs - this.#busySinceMs < BUSY_TIMEOUT_MS) {
        this.#tryAgain(requests);
        return;
      }
    }
    // Submissions that are still queued have met the same lock. A later one gets its own time for retries.
    if (this.#waiting.length === 0) this.#busySinceMs = undefined;
    this.faults.report(error as Error);
    for (const { reject } of requests) reject(error);
  }

  #tryAgain(requests: readonly Request[]): void {
    this.#waiting = [...requests, ...this.#waiting];
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#schedule(BUSY_RETRY_MS);
  }
}
