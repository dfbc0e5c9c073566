import { closeSync, fsyncSync, openSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';

/** What opening or syncing a directory gives where that cannot be done. */
const NO_DIRECTORY_SYNC: ReadonlySet<unknown> = new Set(['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM', 'EACCES']);

/** On disk for good: what is in the file, and its name. */
export function syncFile(file: string): void {
  syncContent(file);
  try {
    syncContent(dirname(file));
  } catch (error) {
    // Some network file systems and Windows cannot sync a directory. SQLite goes on there, too.
    if (!NO_DIRECTORY_SYNC.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/** Syncs the content of a file whose name is already on disk. */
export function syncContent(path: string): void {
  // Windows syncs only what is open for writing.
  const handle = openSync(path, process.platform === 'win32' ? 'r+' : 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Gives a finished file its name; after a power cut there is either all of it or what was there before. */
export function renameForGood(spare: string, file: string): void {
  syncContent(spare);
  renameSync(spare, file);
  syncFile(file);
}
