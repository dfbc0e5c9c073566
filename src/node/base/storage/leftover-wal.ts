// SQLite removes the WAL when the last connection closes. A WAL that is left over may stem from a process whose sync
// failed. The page cache then shows commits that are not on disk, and nothing may be built on them until they are.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { rewriteInPlace, syncFile } from '../../../common/files/sync-file.js';
import { Connection, hasContent } from './database-file.js';
import { DatabaseBusyError, diskError, isFailedWrite, isStorageFull, translatingCorruption } from './storage-errors.js';

const WAIT_FOR_READERS_MS = 5_000;

/** The file whose existence says that the WAL is left over only because another program had the database open. */
const markerOf = (file: string): string => `${file}-clean`;

/** Call this after a clean close, so that a backup that is still running does not prevent the next start. */
export function markCleanStop(file: string): void {
  try {
    if (hasContent(`${file}-wal`)) writeFileSync(markerOf(file), '');
  } catch {
    // Without the marker, the next start only has to wait for the other program.
  }
}

/**
 * Makes the content of a leftover WAL durable. The caller must hold the directory's lock.
 * @throws DatabaseBusyError if another program has the database open after an unclean stop; DatabaseUnusableError.
 */
export function recoverLeftoverWal(file: string): void {
  const wasClean = existsSync(markerOf(file));
  rmSync(markerOf(file), { force: true });
  if (!hasContent(`${file}-wal`)) return;
  try {
    translatingCorruption(file, () => checkpointAlone(file, wasClean ? 0 : WAIT_FOR_READERS_MS));
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) throw diskError(file, error);
    if (!(error instanceof DatabaseBusyError)) throw error;
    if (!wasClean) throw new DatabaseBusyError(file, { cause: error, isRecovering: true });
  }
}

function checkpointAlone(file: string, timeout: number): void {
  const database = new Connection(file, { fileMustExist: true, timeout });
  try {
    // Even an idle connection of another program would keep the shared WAL index alive. That index may count pages as
    // copied that a failed sync of the database file has dropped. In exclusive mode, SQLite builds a new index.
    database.pragma('locking_mode = EXCLUSIVE');
    database.pragma('user_version');
    // Fill any hole first. Otherwise a power cut during the checkpoint would replay half of the WAL over newer pages.
    rewriteInPlace(`${file}-wal`);
    try {
      database.pragma('wal_checkpoint(TRUNCATE)');
    } catch (error) {
      // The database file cannot grow, but the rewritten WAL is durable, so the node can start and serve reads.
      if (isStorageFull(error) || isFailedWrite(error)) return;
      throw error;
    }
    syncFile(`${file}-wal`);
  } finally {
    database.close();
  }
}
