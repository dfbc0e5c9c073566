import { closeSync, fsyncSync, openSync, readSync, renameSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

/** Error codes with which a system reports that it cannot open or sync a directory. */
const NO_DIRECTORY_SYNC: ReadonlySet<unknown> = new Set(['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM', 'EACCES']);
const REWRITE_CHUNK_BYTES = 1024 * 1024;

/**
 * A sync failed, so earlier writes may be lost. Retrying does not help: Linux marks the unwritten pages as clean, keeps
 * serving them from its cache, and lets the next sync succeed. This holds for any error, including ENOSPC and EDQUOT.
 */
export class SyncFailedError extends Error {
  override readonly name = 'SyncFailedError';
  /** Commands recognise and explain a system error by these two fields. */
  readonly syscall = 'fsync';
  readonly code: string;

  constructor(path: string, cause: NodeJS.ErrnoException) {
    super(`cannot sync ${path}: ${cause.message}`, { cause });
    this.code = cause.code ?? 'EIO';
  }
}

let failureHandler: ((error: SyncFailedError) => void) | undefined;

/** Sets the function that sees every failed sync in this process, before any caller can catch the error. */
export function onSyncFailure(handler: (error: SyncFailedError) => void): void {
  failureHandler = handler;
}

/** Reports a failed sync to the handler, and returns the error to throw. */
export function reportSyncFailure(path: string, cause: Error): SyncFailedError {
  const error = new SyncFailedError(path, cause);
  failureHandler?.(error);
  return error;
}

/** @throws SyncFailedError if `sync`, which syncs `path`, throws. */
export function checkSync(path: string, sync: () => void): void {
  try {
    sync();
  } catch (error) {
    throw reportSyncFailure(path, error as Error);
  }
}

/** Makes a file's content and its directory entry durable. */
export function syncFile(file: string): void {
  syncContent(file);
  syncEntry(file);
}

/** Makes the creation or removal of a file or folder durable. */
export function syncEntry(path: string): void {
  const directory = dirname(path);
  ifSupported(() =>
    withHandle(directory, (handle) => checkSync(directory, () => ifSupported(() => fsyncSync(handle)))),
  );
}

/** Windows and some network file systems cannot open or sync a directory. Ignore that failure, as SQLite does. */
function ifSupported(useDirectory: () => void): void {
  try {
    useDirectory();
  } catch (error) {
    if (!NO_DIRECTORY_SYNC.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

function syncContent(path: string): void {
  withHandle(path, (handle) => syncOpenFile(path, handle));
}

export function syncOpenFile(path: string, handle: number): void {
  checkSync(path, () => fsyncSync(handle));
}

/** Windows can sync only a file that is open for writing. */
const SYNC_FLAGS = process.platform === 'win32' ? 'r+' : 'r';

function withHandle(path: string, use: (handle: number) => void, flags = SYNC_FLAGS): void {
  const handle = openSync(path, flags);
  try {
    use(handle);
  } finally {
    closeSync(handle);
  }
}

/**
 * Makes a file durable although an earlier sync may have failed, by overwriting it with its own content. This needs no
 * free space, except on a copy-on-write file system.
 */
export function rewriteInPlace(file: string): void {
  const chunk = Buffer.alloc(REWRITE_CHUNK_BYTES);
  const rewrite = (handle: number): void => {
    let offset = 0;
    for (;;) {
      const length = readSync(handle, chunk, 0, chunk.length, offset);
      if (length === 0) return;
      offset += writeSync(handle, chunk, 0, length, offset);
    }
  };
  withHandle(file, rewrite, 'r+');
  syncFile(file);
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
