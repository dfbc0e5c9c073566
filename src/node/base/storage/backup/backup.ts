import {
  accessSync,
  constants,
  existsSync,
  linkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { syncFile } from '../../../../common/files/sync-file.js';
import { BackupError, checkBackupFile, plainError, type BackupSummary } from './backup-file.js';
import { Connection, createDatabaseFile, hasDatabase, removeDatabaseFile } from '../database-file.js';
import { DATABASE_FILE, DATA_FILES } from '../data-files.js';
import { openStoredText } from '../stored-text.js';
import { tableNames } from '../table-schema.js';

/** Pages copied per step (4 MiB). Between steps the process can do other work, such as handling a signal. */
const PAGES_PER_STEP = 1_024;

/**
 * The backup is first written to a temporary file, whose name includes at most this many characters of the final name.
 * The limit keeps the temporary name within 255 bytes, given that each character takes up to three bytes and SQLite
 * adds suffixes.
 */
const MAX_NAME_START = 60;

/** Error codes from a file system that does not support hard links. */
const NO_LINKS: ReadonlySet<unknown> = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK']);

interface BackupOptions {
  readonly dataDir: string;
  /** Path of the backup file. Its directory must exist. */
  readonly file: string;
  readonly isForced?: boolean;
  /** Called with the number of bytes copied and the total. */
  readonly onProgress?: (done: number, total: number) => void;
  /** Called with the size of the copy before its integrity check, which blocks the event loop. It is awaited. */
  readonly onCheck?: (bytes: number) => unknown;
  readonly signal?: AbortSignal;
}

/**
 * Copies a snapshot of a node's database, whether or not the node is running. One read transaction holds the snapshot
 * for the whole copy. The node can continue to write, but its WAL grows in the meantime. Without that transaction,
 * SQLite's backup would restart at each commit and never finish on a busy node. The copy gets its final name only after
 * an integrity check, so `file` is never a partial backup.
 * @throws BackupError, DatabaseUnusableError
 */
export async function backUp(options: BackupOptions): Promise<BackupSummary> {
  const { dataDir, isForced = false } = options;
  // Use an absolute path, because better-sqlite3 trims spaces from file names.
  const file = resolve(options.file);
  const database = join(resolve(dataDir), DATABASE_FILE);
  if (statOf(database) === undefined) {
    throw new BackupError(`there is no database ${database}: is this the node's configuration and data directory?`);
  }
  if (!hasDatabase(database)) throw new BackupError(`database ${database} is empty: no backup was made`);
  checkTarget(file, dataDir, isForced);
  const partial = join(dirname(file), `${basename(file).slice(0, MAX_NAME_START)}.partial-${process.pid}`);
  try {
    removeDatabaseFile(partial);
    createDatabaseFile(partial);
    await copy(database, partial, options);
    await options.onCheck?.(statSync(partial).size);
    const summary = checkCopy(partial, database);
    syncFile(partial);
    publish(partial, file, isForced);
    syncFile(file);
    return summary;
  } catch (error) {
    throw plainError(error, file);
  } finally {
    removeDatabaseFile(partial);
  }
}

/** Returns the marker of the private folder that a backup's node has used, or undefined if it has never had one. */
export function privateMarkerOf(backup: string): string | undefined {
  using database = openToRead(resolve(backup));
  return tableNames(database).includes('meta') ? openStoredText(database, 'private_marker').load() : undefined;
}

function checkTarget(file: string, dataDir: string, isForced: boolean): void {
  const directory = dirname(resolve(file));
  if (!statOf(directory)?.isDirectory())
    throw new BackupError(`there is no directory ${directory} for ${basename(file)}: create it`);
  const isBeside = realpathSync(directory) === realpathSync(dataDir);
  if (isBeside && DATA_FILES.some((name) => name === basename(file))) {
    throw new BackupError(`${file} is one of the node's own files: give the backup another name`);
  }
  const present = statOf(file);
  if (present === undefined) return;
  if (present.isDirectory()) throw new BackupError(`${file} is a directory: give the name of a file in it`);
  // Reject a special file such as /dev/null or /dev/stdout, because the backup would replace it with a regular file.
  if (!present.isFile()) throw new BackupError(`${file} is not a regular file: give the name of one`);
  if (!isForced) throw alreadyThere(file);
}

async function copy(database: string, partial: string, options: BackupOptions): Promise<void> {
  const { onProgress = () => undefined, signal } = options;
  using source = openToRead(database, 'BEGIN');
  const pageBytes = source.pragma('page_size', { simple: true }) as number;
  await source.backup(partial, {
    progress({ totalPages, remainingPages }) {
      if (signal?.aborted) throw new BackupError('stopped: no backup was made');
      onProgress((totalPages - remainingPages) * pageBytes, totalPages * pageBytes);
      return PAGES_PER_STEP;
    },
  });
}

/**
 * Opens a node's database read-only. The node may be running.
 * @param begin SQL to run right after opening. This function then runs a test query. If `begin` starts a transaction,
 * that query fixes the snapshot that the transaction sees.
 * @throws BackupError
 */
export function openToRead(database: string, begin = ''): Connection {
  let source: Connection | undefined;
  try {
    source = new Connection(database, { readonly: true, fileMustExist: true });
    source.exec(begin);
    source.prepare('SELECT count(*) FROM sqlite_schema').get();
    return source;
  } catch (error) {
    source?.close();
    throw unreadable(error, database);
  }
}

/**
 * Returns undefined if the path does not exist.
 * @throws BackupError if that cannot be determined.
 */
function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    throw plainError(error, path);
  }
}

/**
 * Explains a failure to open the database. Even a reader of a WAL database must create the -wal and -shm files, unless
 * a running node has already done so. The first thing to check is therefore whether the directory is writable.
 */
function unreadable(error: unknown, database: string): unknown {
  try {
    accessSync(dirname(database), constants.W_OK);
  } catch (obstacle) {
    return plainError(obstacle, dirname(database));
  }
  return plainError(error, database);
}

/** Checks the copy. Errors name the original database, because any corruption came from there. */
function checkCopy(partial: string, database: string): BackupSummary {
  try {
    return checkBackupFile(partial, database);
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    throw new BackupError(`no backup was made: ${error.message}`, { cause: error });
  }
}

function publish(partial: string, file: string, isForced: boolean): void {
  if (isForced) return renameSync(partial, file);
  try {
    // Give the backup its final name with a hard link. If another file has taken that name in the meantime, a link
    // fails, whereas a rename would overwrite the file.
    linkSync(partial, file);
    rmSync(partial);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' || existsSync(file)) throw alreadyThere(file);
    if (!NO_LINKS.has(code)) throw error;
    renameSync(partial, file);
  }
}

function alreadyThere(file: string): BackupError {
  return new BackupError(`${file} already exists: give another name, or --force to replace it`);
}
