import { Connection } from './database-file.js';
import { isBusy, translatingDiskErrors, unlessCorrupt } from './storage-errors.js';

export interface FileLock {
  close(): void;
}

/**
 * Locks a file, which is created if missing, until the result is closed. The lock is an exclusive SQLite transaction, so
 * the operating system releases it however the process dies.
 * @returns undefined if somebody else holds the lock.
 * @throws SqliteError
 */
export function tryLock(file: string): FileLock | undefined {
  let lock: Connection | undefined;
  try {
    lock = new Connection(file, { timeout: 0 });
    return lock.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    lock?.close();
    if (isBusy(error)) return undefined;
    throw error;
  }
}

/**
 * Reports whether somebody holds the lock. This only reads, so it also works in a folder that is read-only.
 * @throws DatabaseUnusableError if the file cannot be read, and the answer is therefore unknown.
 */
export function isLocked(file: string): boolean {
  return translatingDiskErrors(file, () => unlessCorrupt(() => isReadBlocked(file))) ?? false;
}

function isReadBlocked(file: string): boolean {
  let reader: Connection | undefined;
  try {
    reader = new Connection(file, { readonly: true, timeout: 0 });
    reader.pragma('schema_version');
    return false;
  } catch (error) {
    if (isBusy(error)) return true;
    throw error;
  } finally {
    reader?.close();
  }
}
