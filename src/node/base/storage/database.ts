import { statSync } from 'node:fs';
import { join, resolve, basename } from 'node:path';
import type Sqlite from 'better-sqlite3';
import { SyncFailedError } from '../../../common/files/sync-file.js';
import type { Logger } from '../common/logging/logger.js';
import { prepareDataDir } from './data-dir.js';
import { DATABASE_FILE, LOCK_FILE, NODE_KEY_FILE, DATA_FILES } from './data-files.js';
import { Connection } from './database-file.js';
import { tryLock, type FileLock } from './file-lock.js';
import { migrations } from './migrations.js';
import { beginDatabase } from './begin-database.js';
import {
  DataDirInUseError,
  DataDirLostError,
  DatabaseDamagedError,
  checkSchema,
  translatingCorruption,
  translatingDiskErrors,
} from './storage-errors.js';
import { createOptionalTables } from './table-schema.js';
import { markCleanStop, recoverLeftoverWal } from './leftover-wal.js';
import { WalSync } from './wal-sync.js';

interface Identity {
  readonly path: string;
  readonly device: bigint;
  readonly inode: bigint;
}

export type Database = Sqlite.Database;

/**
 * The corruption check at start-up is skipped for a database larger than this, because the check reads the whole file
 * (at about 1 GB/s).
 */
const WHOLE_CHECK_MAX_BYTES = 16 * 1024 * 1024;
const PAGE_CACHE_KIB = 8 * 1024;
/** Size to which the WAL file is truncated. It can temporarily grow larger during a long read or heavy writing. */
export const WAL_LIMIT_BYTES = 8 * 1024 * 1024;

/**
 * A connection that releases the data directory's lock when it is closed, and can check that its files are still in
 * place.
 */
class LockedDatabase extends Connection {
  /**
   * The connection that holds the directory's lock. Keeping this reference prevents it from being garbage-collected,
   * which would release the lock.
   */
  readonly #lock: FileLock;
  readonly #dataDir: string;
  #guard: FileGuard | undefined;
  walSync: WalSync | undefined;

  constructor(dataDir: string, lock: FileLock) {
    super(join(dataDir, DATABASE_FILE));
    this.#dataDir = dataDir;
    this.#lock = lock;
  }

  /** Records the identity of the open files for checkFiles(), and starts watching their syncs. */
  guard(): void {
    const names = [DATABASE_FILE, `${DATABASE_FILE}-wal`, LOCK_FILE];
    this.#guard = new FileGuard(names.map((name) => join(this.#dataDir, name)));
    this.walSync = new WalSync(this.name);
  }

  checkFiles(): void {
    const problem = this.#guard?.problem();
    if (problem !== undefined) throw new DataDirLostError(this.#dataDir, problem);
  }

  override close(): this {
    const { walSync } = this;
    this.walSync = undefined;
    // Closing removes the WAL, which must not look like a lost data directory.
    this.#guard = undefined;
    try {
      if (walSync === undefined) super.close();
      else this.#closeWatched(walSync);
    } finally {
      this.#lock.close();
    }
    return this;
  }

  /** @throws SyncFailedError if a sync fails now. The database is closed nevertheless. */
  #closeWatched(walSync: WalSync): void {
    try {
      if (walSync.hasFailed) return;
      walSync.sync();
      // SQLite would run this checkpoint when it closes, but would not report a failed sync.
      walSync.guard(() => this.pragma('wal_checkpoint(PASSIVE)'));
    } catch (error) {
      // After any other error, such as a full disk, the commits stay in the WAL.
      if (error instanceof SyncFailedError) throw error;
    } finally {
      walSync.close();
      if (walSync.hasFailed) this.#closeWithoutCheckpoint();
      else {
        super.close();
        markCleanStop(this.name);
      }
    }
  }

  /** Only the last connection runs a checkpoint when it closes, and a read-only connection cannot. */
  #closeWithoutCheckpoint(): void {
    const last = new Connection(this.name, { readonly: true });
    last.pragma('user_version');
    super.close();
    last.close();
  }
}

/**
 * Opens the node's database in `dataDir`, which is created if missing. Pass ':memory:' for an in-memory database. The
 * directory is locked against other processes until close() is called or the process dies. The schema is migrated to
 * the newest version. Each commit is durable (WAL, synchronous=FULL) unless the caller asks for less (see Durability).
 * @throws DataDirUnusableError, DataDirInUseError, DatabaseDamagedError, DatabaseUnusableError, DatabaseBusyError
 */
export function openDatabase(dataDir: string, log: Logger): Database {
  if (dataDir === ':memory:') return adoptDatabase(new Connection(dataDir), log);
  prepareFiles(dataDir);
  // Use an absolute path, because better-sqlite3 trims spaces from file names.
  const directory = resolve(dataDir);
  const lock = lockDirectory(directory);
  const file = join(directory, DATABASE_FILE);
  let database: LockedDatabase | undefined;
  try {
    return translatingDiskErrors(file, () =>
      translatingCorruption(file, () => {
        beginDatabase(file, join(directory, NODE_KEY_FILE), log);
        recoverLeftoverWal(file);
        database = new LockedDatabase(directory, lock);
        prepare(database, file, log);
        database.guard();
        return database;
      }),
    );
  } catch (error) {
    (database ?? lock).close();
    throw error;
  }
}

/** Configures and migrates a database in memory that the caller has opened. */
export function adoptDatabase(database: Database, log: Logger): Database {
  return prepare(database, ':memory:', log);
}

/**
 * Prepares the data directory. The node key file needs only read access, because it may be a secret that is mounted
 * read-only.
 * @throws DataDirUnusableError
 */
export function prepareFiles(dataDir: string): void {
  const written = DATA_FILES.filter((name) => name !== NODE_KEY_FILE);
  prepareDataDir(dataDir, written, [NODE_KEY_FILE]);
}

/**
 * Checks that the open database files are still the ones in the data directory. Otherwise, anything written to them
 * would be lost when the process ends.
 * @throws DataDirLostError
 */
export function checkFiles(database: Database): void {
  if (database instanceof LockedDatabase) database.checkFiles();
}

/** Returns undefined for a database that no node runs on: one in memory, or a spare that is synced once it is complete. */
export function walSyncOf(database: Database): WalSync | undefined {
  return database instanceof LockedDatabase ? database.walSync : undefined;
}

/**
 * Opens or creates a second database beside the node's own, with the same durability and schema. The caller must hold
 * the directory's lock.
 */
export function openSpareDatabase(file: string, log: Logger): Database {
  const database = new Connection(file);
  try {
    return prepare(database, file, log);
  } catch (error) {
    database.close();
    throw error;
  }
}

/**
 * Locks a data directory for this process, until the result is closed or the process dies.
 * @throws DataDirInUseError, or DatabaseDamagedError if the lock file is corrupt.
 */
export function lockDirectory(dataDir: string): FileLock {
  const file = join(resolve(dataDir), LOCK_FILE);
  const lock = translatingDiskErrors(file, () =>
    translatingCorruption(file, () => tryLock(file), 'delete it; it contains no data'),
  );
  if (lock === undefined) throw new DataDirInUseError(dataDir);
  return lock;
}

function prepare(database: Database, file: string, log: Logger): Database {
  const inMemory = file === ':memory:';
  setPragma(database, 'journal_mode', 'wal', inMemory ? 'memory' : 'wal');
  setPragma(database, 'synchronous', 'FULL', 2);
  setPragma(database, 'foreign_keys', 'ON', 1);
  database.pragma(`journal_size_limit = ${WAL_LIMIT_BYTES}`);
  if (!inMemory) checkDamage(database, file);
  database.pragma(`cache_size = -${PAGE_CACHE_KIB}`);
  migrate(database, file, log);
  createOptionalTables(database);
  // Start-up is over, so never wait for another program's lock from now on: waiting would block the event loop. Callers
  // retry instead.
  database.pragma('busy_timeout = 0');
  return database;
}

/**
 * Sets a pragma and verifies it. The node's guarantees depend on these settings, and some SQLite builds or file systems
 * silently ignore them.
 */
function setPragma(database: Database, name: string, value: string, expected: string | number): void {
  database.pragma(`${name} = ${value}`);
  const found = database.pragma(name, { simple: true });
  if (found !== expected) throw new Error(`SQLite reports ${name} = ${String(found)}, but ${expected} is required`);
}

function checkDamage(database: Database, file: string): void {
  if (statSync(file).size <= WHOLE_CHECK_MAX_BYTES) checkPages(database, file);
}

/**
 * Checks the whole file for pages and rows that SQLite cannot read.
 * @throws DatabaseDamagedError
 */
export function checkPages(database: Database, file: string): void {
  // The check reads each page only once, so caching is useless.
  database.pragma('cache_size = 10');
  const found = database.pragma('quick_check(1)', { simple: true });
  if (found === 'ok') return;
  throw new DatabaseDamagedError(
    file,
    String(found)
      .replace(/^\*+ in database \w+ \*+/, '')
      .replaceAll(/\s+/g, ' ')
      .trim(),
  );
}

function migrate(database: Database, file: string, log: Logger): void {
  const version = database.pragma('user_version', { simple: true }) as number;
  checkSchema(file, version);
  for (const { schema, sql } of migrations) {
    if (schema <= version) continue;
    database.transaction(() => {
      database.exec(sql);
      database.pragma(`user_version = ${schema}`);
    })();
    log.debug({ file, schema }, `Database schema updated to ${schema}`);
  }
}

/**
 * Detects that an open file has been deleted, moved or replaced, by remembering which file each path referred to.
 * SQLite keeps writing to such a file without any error, and the next start would not find that data.
 */
class FileGuard {
  readonly #files: readonly Identity[];

  /** Create the guard once the files are open. Paths that do not exist are ignored. */
  constructor(paths: readonly string[]) {
    this.#files = paths.flatMap((path) => identityOf(path) ?? []);
  }

  /** Describes the first file that was moved, deleted or replaced, or returns undefined. Takes a few microseconds. */
  problem(): string | undefined {
    for (const { path, device, inode } of this.#files) {
      const found = identityOf(path);
      if (found === undefined) return `${basename(path)} is gone`;
      if (found.device !== device || found.inode !== inode) return `${basename(path)} was replaced`;
    }
    return undefined;
  }
}

/**
 * Returns undefined if the file is missing or unreachable, for example because its directory is gone or no longer
 * readable.
 */
function identityOf(path: string): Identity | undefined {
  try {
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats && { path, device: stats.dev, inode: stats.ino };
  } catch {
    return undefined;
  }
}
