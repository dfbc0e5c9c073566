import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** Error codes with which a system reports that it cannot open or sync a directory. */
const NO_DIRECTORY_SYNC: ReadonlySet<unknown> = new Set(['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM', 'EACCES']);

/** Makes a file's content and its directory entry durable. */
export function syncFile(file: string): void {
  syncContent(file);
  try {
    syncContent(dirname(file));
  } catch (error) {
    // Windows and some network file systems cannot sync a directory. Ignore that failure, as SQLite does.
    if (!NO_DIRECTORY_SYNC.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/** Syncs the content of a file whose name is already on disk. */
export function syncContent(path: string): void {
  // Windows can sync only a file that is open for writing.
  const handle = openSync(path, process.platform === 'win32' ? 'r+' : 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/**
 * Renames a finished file durably. After a power failure, `file` has either the whole new content or the old content.
 */
export function renameDurably(temporary: string, file: string): void {
  syncContent(temporary);
  renameSync(temporary, file);
  syncFile(file);
}

/** Writes a file that only its owner can read. Neither a reader nor a power failure ever finds it partly written. */
export function replacePrivateFile(file: string, content: string | Uint8Array): void {
  const temporary = `${file}.new`;
  // A leftover file would keep its own permissions.
  rmSync(temporary, { force: true });
  writeFileSync(temporary, content, { flag: 'wx', mode: 0o600 });
  renameDurably(temporary, file);
}
