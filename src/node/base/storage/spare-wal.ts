// A spare database is installed by renaming its main file, so whatever is still in its WAL would be lost.
import { hasContent } from './database-file.js';
import type { Database } from './database.js';
import { DatabaseBusyError, diskError } from './storage-errors.js';

/**
 * Call this after the last write. Closing the database runs a checkpoint too, but ignores a failure.
 * @throws SqliteError if the disk is full, for example; DatabaseBusyError.
 */
export function mergeWal(spare: Database): void {
  const isBusy = spare.pragma('wal_checkpoint(TRUNCATE)', { simple: true }) !== 0;
  if (isBusy) throw new DatabaseBusyError(spare.name);
}

/** @throws DatabaseUnusableError if a part of the closed database is still in its WAL. */
export function checkSelfContained(file: string): void {
  if (hasContent(`${file}-wal`)) throw diskError(file, new Error('it was not written completely'));
}
