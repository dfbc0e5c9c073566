import { syncContent, syncFile } from '../../common/sync-file.js';
import { checkFiles, type Database } from './database.js';
import { namingDamage } from './storage-errors.js';

/**
 * When a commit is safe from a power cut: before the call returns, or with the next one that is safe at once, at the latest
 * when the operating system writes what it holds, within a minute. The end of the process, also by kill -9, loses neither.
 * And no power cut leaves a commit without those before it.
 */
export type Durability = 'at once' | 'soon';

/**
 * Runs `work` in one transaction: all of its writes are committed when this returns, none when it throws.
 * @param durability by default 'at once'. 'soon' is for what a node can get back, or make anew, and owes to nobody.
 * @throws DataDirLostError, DatabaseBusyError at once, before `work` runs; DatabaseDamagedError; SqliteError.
 */
export type Transact = (work: () => void, durability?: Durability) => void;

/** Makes the function by which a store writes. */
export function createTransact(database: Database): Transact {
  // Takes the lock for writing first, so that another program's is met before any work is done.
  const transact = database.transaction((work: () => void) => work());
  const changes = database.prepare<[], number>('SELECT total_changes()').pluck();
  const soon = (work: () => void): void => {
    // database.pragma() prepares a statement, which takes ten times as long.
    database.exec('PRAGMA synchronous = NORMAL');
    try {
      transact.immediate(work);
    } finally {
      database.exec('PRAGMA synchronous = FULL');
    }
  };
  let isLogNameSynced = false;
  const syncLog = (): void => {
    (isLogNameSynced ? syncContent : syncFile)(`${database.name}-wal`);
    isLogNameSynced = true;
  };
  const atOnce = (work: () => void): void => {
    const before = changes.get();
    transact.immediate(work);
    // Then SQLite syncs nothing. But the caller may answer "it is here already", which an earlier commit has to keep. An UPDATE that
    // writes the same values again counts as a change here, and still syncs nothing: so no statement may do that.
    if (changes.get() === before && !database.memory) syncLog();
  };
  return (work, durability = 'at once') => {
    checkFiles(database);
    namingDamage(database.name, () => (durability === 'soon' ? soon : atOnce)(work));
  };
}

/** Runs several reads in one transaction: each by itself would take and give back the lock on the file, which costs more than most reads. */
export type ReadTogether = <T>(read: () => T) => T;

/** Makes the function by which a store reads many rows. Within a transaction it only calls `read`. */
export function createReadTogether(database: Database): ReadTogether {
  const transact = database.transaction((read: () => unknown) => read());
  return <T>(read: () => T) => (database.inTransaction ? read() : (transact.deferred(read) as T));
}
