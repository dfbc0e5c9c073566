import { checkFiles, walSyncOf, type Database } from './database.js';
import { translatingCorruption } from './storage-errors.js';

/**
 * When a commit becomes safe from a power cut:
 * - 'now': before the call returns.
 * - 'soon': with the next 'now' commit, or when the operating system flushes its buffers, within a minute.
 *
 * Both kinds survive the end of the process, even by kill -9. If a commit survives a power cut, so do all
 * earlier commits.
 */
export type Durability = 'now' | 'soon';

/**
 * Runs `work` in one transaction. All of its writes are committed if this returns, and none if it throws.
 * @param durability defaults to 'now'. Use 'soon' for data that the node can fetch or derive again and has not
 * promised to keep.
 * @throws DataDirLostError or DatabaseBusyError immediately, before `work` runs; DatabaseDamagedError; SqliteError;
 * SyncFailedError, after which the commit may or may not exist, and every later call fails.
 */
export type Transact = (work: () => void, durability?: Durability) => void;

/** Creates the function through which a store writes. */
export function createTransact(database: Database): Transact {
  // Always run as IMMEDIATE, so that another program's lock is detected before any work is done.
  const transact = database.transaction((work: () => void) => work());
  const changes = database.prepare<[], number>('SELECT total_changes()').pluck();
  const soon = (work: () => void): void => {
    // Use exec(), because database.pragma() prepares a statement and takes ten times as long.
    database.exec('PRAGMA synchronous = NORMAL');
    try {
      transact.immediate(work);
    } finally {
      database.exec('PRAGMA synchronous = FULL');
    }
  };
  const walSync = walSyncOf(database);
  const atOnce = (work: () => void): void => {
    const before = changes.get();
    transact.immediate(work);
    // SQLite does not sync a commit that changes nothing. After such a commit, the caller may still promise to keep
    // data that an earlier 'soon' commit wrote, so sync the WAL here. Callers must avoid an UPDATE that rewrites the
    // same values. SQLite does not sync that either, but counts it as a change, so the sync here would be skipped too.
    if (changes.get() === before) walSync?.sync();
  };
  return (work, durability = 'now') => {
    checkFiles(database);
    const commit = (): void => (durability === 'soon' ? soon : atOnce)(work);
    translatingCorruption(database.name, () => (walSync === undefined ? commit() : walSync.guard(commit)));
  };
}

/**
 * Runs several reads in one transaction. Otherwise each read would acquire and release the file lock, which costs more
 * than most reads.
 */
export type ReadTogether = <T>(read: () => T) => T;

/**
 * Creates the function through which a store reads many rows. Inside an open transaction, that function just calls
 * `read`.
 */
export function createReadTogether(database: Database): ReadTogether {
  const transact = database.transaction((read: () => unknown) => read());
  return <T>(read: () => T) => (database.inTransaction ? read() : (transact.deferred(read) as T));
}
