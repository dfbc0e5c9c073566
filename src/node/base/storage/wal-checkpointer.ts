import { statSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { Clock } from '../common/time/clock.js';
import { FULL_SYNC } from './database-file.js';
import { WAL_LIMIT_BYTES, type Database } from './database.js';
import type { WalSync } from './wal-sync.js';

/**
 * A WAL checkpoint starts once this many WAL pages are waiting to be copied into the database. This is SQLite's own
 * default.
 */
const DUE_PAGES = 1_000;
/**
 * From this length in pages, the WAL counts as long, and the main thread may finish the checkpoint itself (see
 * SMALL_PART). SQLite restarts the WAL only once all of it has been copied into the database, and the worker never gets
 * that far if writes never pause.
 */
const LONG_PAGES = 4_000;
/**
 * Applies to a WAL of at least LONG_PAGES. If at most this fraction of it is still uncopied, the main thread copies the
 * rest synchronously, so that no write can add to it meanwhile. At LONG_PAGES that is 250 pages, or a few milliseconds.
 * The permitted number of pages grows with the WAL, so the WAL is eventually restarted at any write rate.
 */
const SMALL_PART = 1 / 16;
const RETRY_MS = 5_000;

/** The data passed to the worker thread, which cannot import any other file of this project. */
export interface WalWorkerData {
  readonly file: string;
  /** SQL that configures the worker's connection. */
  readonly settings: string;
  /** See WalSync.failed. */
  readonly syncFailed: Int32Array;
}

/** The length of the WAL in pages, and how many of those have been copied into the database. */
interface WalState {
  readonly log: number;
  readonly checkpointed: number;
}

/**
 * Runs WAL checkpoints in a worker thread and keeps the WAL short. By default SQLite runs them inside a commit, which
 * would block the event loop: a block of 10,000 entries leaves up to 40 MiB to copy, and a long-running reader leaves
 * even more.
 */
export class WalCheckpointer {
  #worker: Worker | undefined;
  #isCopying = false;
  #retryAtMs = -Infinity;

  constructor(
    private readonly database: Database,
    private readonly walSync: WalSync,
    private readonly clock: Clock,
    private readonly onFault: (error: Error) => void,
  ) {}

  /** Disables SQLite's automatic WAL checkpoints. From now on, poll() must be called regularly. */
  start(): void {
    this.database.pragma('wal_autocheckpoint = 0');
  }

  /** Starts a WAL checkpoint or truncates the WAL, if either is due. */
  poll(): void {
    if (this.#isCopying || this.clock.monotonicMs() < this.#retryAtMs) return;
    try {
      this.walSync.guard(() => this.#poll());
    } catch (error) {
      this.#failed(error as Error);
    }
  }

  /** Stops the worker. Call this before closing the database. */
  async stop(): Promise<void> {
    await this.#worker?.terminate();
    this.walSync.check();
  }

  #poll(): void {
    const { log, checkpointed } = this.#state('NOOP');
    const rest = log - checkpointed;
    if (rest === 0) {
      if (this.#isFileLong()) this.#state('TRUNCATE');
    } else if (log >= LONG_PAGES) {
      if (rest <= log * SMALL_PART) this.#state('PASSIVE');
      else this.#copy();
    } else if (rest >= DUE_PAGES) this.#copy();
  }

  #failed(error: Error): void {
    this.#retryAtMs = this.clock.monotonicMs() + RETRY_MS;
    this.onFault(error);
  }

  #copy(): void {
    this.#isCopying = true;
    this.#worker ??= this.#startWorker();
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    this.#worker.postMessage('copy');
  }

  #startWorker(): Worker {
    const extension = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
    const url = new URL(`./wal-checkpoint-worker${extension}`, import.meta.url);
    const workerData: WalWorkerData = {
      file: this.database.name,
      settings: FULL_SYNC,
      syncFailed: this.walSync.failed,
    };
    const worker = new Worker(url, { workerData, name: 'checkpoint' })
      .on('message', () => (this.#isCopying = false))
      .on('error', (error) => {
        this.#isCopying = false;
        this.#worker = undefined;
        // After a failed sync, poll() reports the failure.
        if (this.walSync.hasFailed) this.poll();
        else this.#failed(error as Error);
      });
    worker.unref();
    return worker;
  }

  /**
   * Runs `wal_checkpoint` in the given mode. It does not wait for readers or writers, because the next poll tries
   * again.
   */
  #state(mode: 'NOOP' | 'PASSIVE' | 'TRUNCATE'): WalState {
    const [state] = this.database.pragma(`wal_checkpoint(${mode})`) as [WalState];
    return state;
  }

  #isFileLong(): boolean {
    const stats = statSync(`${this.database.name}-wal`, { throwIfNoEntry: false });
    return stats !== undefined && stats.size > WAL_LIMIT_BYTES;
  }
}
