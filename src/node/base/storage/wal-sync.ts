import { closeSync, openSync } from 'node:fs';
import Sqlite from 'better-sqlite3';
import { SyncFailedError, reportSyncFailure, syncFile, syncOpenFile } from '../../../common/files/sync-file.js';

/**
 * Syncs the WAL of an open database, and remembers whether any sync of that database has failed. SQLite itself would
 * carry on after such a failure, but its recovery stops at the hole in the WAL, so a power cut would lose every later
 * commit.
 */
export class WalSync {
  /** Becomes 1 when a sync fails. The memory is shared with the WAL checkpoint worker. */
  readonly failed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #wal: string;
  /**
   * Linux reports a write-back error to every handle that was open at the time. A handle opened for one sync would miss
   * an error that another thread has already seen.
   */
  readonly #handle: number;

  constructor(private readonly file: string) {
    this.#wal = `${file}-wal`;
    // SQLite also syncs the directory of a new WAL, but ignores a failure.
    syncFile(this.#wal);
    this.#handle = openSync(this.#wal, 'r+');
  }

  get hasFailed(): boolean {
    return Atomics.load(this.failed, 0) !== 0;
  }

  sync(): void {
    this.guard(() => syncOpenFile(this.#wal, this.#handle));
  }

  /** @throws SyncFailedError if a sync has failed. */
  check(): void {
    if (this.hasFailed) throw reportSyncFailure(this.file, new Error('disk I/O error'));
  }

  /** @throws SyncFailedError if a sync fails before or during `work`, in any thread. */
  guard<T>(work: () => T): T {
    this.check();
    try {
      const result = work();
      this.check();
      return result;
    } catch (error) {
      const isFromSqlite = error instanceof Sqlite.SqliteError && error.code.endsWith('_FSYNC');
      if (isFromSqlite || error instanceof SyncFailedError) Atomics.store(this.failed, 0, 1);
      throw isFromSqlite ? reportSyncFailure(this.file, error) : error;
    }
  }

  close(): void {
    closeSync(this.#handle);
  }
}
