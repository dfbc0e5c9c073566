import type { Clock } from '../../../../node/base/common/time/clock.js';
import { Deadline } from '../../../../node/base/common/time/deadline.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { createTransact, type Transact } from '../../../../node/base/storage/transact.js';

/** The minimum time between two commits of a batch, and therefore the longest that a write waits. */
export const BATCH_INTERVAL_MS = 100;
const RETRY_MS = 1_000;

/** Runs `work` in a 'soon' commit, either now or a little later. */
export type WriteSoon = (work: () => void) => void;

/** Returns a `WriteSoon` that gives each write its own commit. */
export function unbatched(database: Database): WriteSoon {
  const transact = createTransact(database);
  return (work) => transact(work, 'soon');
}

/**
 * Lets frequent small writes share a commit. After a quiet interval, a write is committed at once. Writes that follow it
 * closely wait for the end of the interval, and a crash loses them.
 *
 * A failed commit is retried. Until a commit succeeds, no write waits, so its caller gets the error.
 */
export class WriteBatch {
  readonly #transact: Transact;
  readonly #deadline: Deadline;
  /** Each store always passes the same function, which bounds the set. */
  readonly #waiting = new Set<() => void>();
  /** -Infinity before the first commit, and after a failed one. */
  #nextCommitMs = -Infinity;
  #isStopped = false;

  constructor(
    database: Database,
    private readonly clock: Clock,
    private readonly onFault: (error: Error) => void,
  ) {
    this.#transact = createTransact(database);
    this.#deadline = new Deadline(clock, () => this.#commitOrReport());
  }

  /**
   * A function that is passed several times before a commit runs only once. It runs again if that commit fails.
   * @throws the same errors as `Transact`.
   */
  readonly write: WriteSoon = (work) => {
    this.#waiting.add(work);
    if (this.#isStopped || this.clock.monotonicMs() >= this.#nextCommitMs) this.#commit();
    else this.#deadline.set(this.#nextCommitMs);
  };

  /** Commits the waiting writes. Later writes do not wait. */
  stop(): void {
    this.#isStopped = true;
    if (this.#waiting.size > 0) this.#commitOrReport();
  }

  #commitOrReport(): void {
    const isRetry = this.#nextCommitMs === -Infinity;
    try {
      this.#commit();
    } catch (error) {
      if (!isRetry) this.onFault(error as Error);
    }
  }

  #commit(): void {
    this.#deadline.cancel();
    try {
      this.#transact(() => this.#waiting.forEach((work) => work()), 'soon');
    } catch (error) {
      this.#nextCommitMs = -Infinity;
      if (!this.#isStopped) this.#deadline.set(this.clock.monotonicMs() + RETRY_MS);
      throw error;
    }
    this.#waiting.clear();
    this.#nextCommitMs = this.clock.monotonicMs() + BATCH_INTERVAL_MS;
  }
}
