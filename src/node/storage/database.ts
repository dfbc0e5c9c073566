import { statSync } from 'node:fs';
import { join, resolve, basename } from 'node:path';
import type Sqlite from 'better-sqlite3';
import type { Logger } from '../common/logger.js';
import { prepareDataDir } from './data-dir.js';
import { DATABASE_FILE, LOCK_FILE, NODE_KEY_FILE, DATA_FILES } from './data-files.js';
import { Connection } from './database-file.js';
import { FIRST_SCHEMA, migrations } from './migrations.js';
import { beginDatabase } from './begin-database.js';
import {
  DataDirInUseError,
  DataDirLostError,
  DatabaseBusyError,
  DatabaseDamagedError,
  checkSchema,
  namingDamage,
  namingObstacle,
} from './storage-errors.js';
import { createOptionalTables } from './table-schema.js';

interface Identity {
  readonly path: string;
  readonly device: bigint;
  readonly inode: bigint;
}

export type Database = Sqlite.Database;

/** A bigger file is not searched whole for damage at every start: that would read all of it (about 1 GB/s). */
const WHOLE_CHECK_MAX_BYTES = 16 * 1024 * 1024;
const PAGE_CACHE_KIB = 8 * 1024;
/** The log (-wal) may grow beyond this while somebody reads, or writes much; afterwards its file is cut to this. */
export const LOG_LIMIT_BYTES = 8 * 1024 * 1024;

/** A database that gives its directory's lock back when it is closed, and knows whether its files are still in place. */
class LockedDatabase extends Connection {
  /** Held here, since a connection that is garbage-collected drops its lock. */
  readonly #lock: Database;
  readonly #dataDir: string;
  #guard: FileGuard | undefined;

  constructor(dataDir: string, lock: Database) {
    super(join(dataDir, DATABASE_FILE));
    this.#dataDir = dataDir;
    this.#lock = lock;
  }

  /** From now on `checkFiles` knows the files. */
  guard(): void {
    const names = [DATABASE_FILE, `${DATABASE_FILE}-wal`, LOCK_FILE];
    this.#guard = new FileGuard(names.map((name) => join(this.#dataDir, name)));
  }

  checkFiles(): void {
    const problem = this.#guard?.problem();
    if (problem !== undefined) throw new DataDirLostError(this.#dataDir, problem);
  }

  override close(): this {
    super.close();
    this.#lock.close();
    return this;
  }
}

/**
 * Opens the node's database in `dataDir` (made if missing; ':memory:' for none), locked for this process alone,
 * durable at each commit (WAL, synchronous=FULL) unless a caller wants less (see Durability), at the newest schema. close() frees the lock, and so does kill -9.
 * @throws DataDirUnusableError, DataDirInUseError, DatabaseDamagedError, DatabaseTooOldError, DatabaseTooNewError,
 *   DatabaseUnusableError, DatabaseBusyError
 */
export function openDatabase(dataDir: string, log: Logger): Database {
  if (dataDir === ':memory:') return prepare(new Connection(dataDir), dataDir, log);
  prepareFiles(dataDir);
  // Absolute, since better-sqlite3 trims the names of files.
  const directory = resolve(dataDir);
  const lock = lockDirectory(directory);
  const file = join(directory, DATABASE_FILE);
  let database: LockedDatabase | undefined;
  try {
    return namingObstacle(file, () =>
      namingDamage(file, () => {
        beginDatabase(file, join(directory, NODE_KEY_FILE), log);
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

/** The key is only read, and may be a mounted secret. @throws DataDirUnusableError */
export function prepareFiles(dataDir: string): void {
  const written = DATA_FILES.filter((name) => name !== NODE_KEY_FILE);
  prepareDataDir(dataDir, written, [NODE_KEY_FILE]);
}

/**
 * Are the files of the database still those in its data directory? What is written to them otherwise is lost with the end
 * of the process.
 * @throws DataDirLostError
 */
export function checkFiles(database: Database): void {
  if (database instanceof LockedDatabase) database.checkFiles();
}

/**
 * Opens (makes) a database file beside the node's own, as durable and at the same schema, for whoever holds the
 * directory's lock.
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
 * Locks a data directory for this process until close() of what it returns. An exclusive SQLite transaction on a file of
 * its own: the operating system ends it with the process, however it dies.
 * @throws DataDirInUseError, DatabaseDamagedError about the lock file.
 */
export function lockDirectory(dataDir: string): Database {
  const file = join(resolve(dataDir), LOCK_FILE);
  const lock = namingObstacle(file, () => new Connection(file, { timeout: 0 }));
  try {
    namingObstacle(file, () => namingDamage(file, () => lock.exec('BEGIN EXCLUSIVE'), 'delete it; it holds no data'));
    return lock;
  } catch (error) {
    lock.close();
    if (error instanceof DatabaseBusyError) throw new DataDirInUseError(dataDir);
    throw error;
  }
}

function prepare(database: Database, file: string, log: Logger): Database {
  const inMemory = file === ':memory:';
  setPragma(database, 'journal_mode', 'wal', inMemory ? 'memory' : 'wal');
  setPragma(database, 'synchronous', 'FULL', 2);
  setPragma(database, 'foreign_keys', 'ON', 1);
  database.pragma(`journal_size_limit = ${LOG_LIMIT_BYTES}`);
  if (!inMemory) checkDamage(database, file);
  database.pragma(`cache_size = -${PAGE_CACHE_KIB}`);
  migrate(database, file, log);
  createOptionalTables(database);
  // From now on the event loop runs: it must not wait for a lock of another program. Callers try again.
  database.pragma('busy_timeout = 0');
  return database;
}

/** Our promises rest on these: a build or file system that does not grant one must not go unnoticed. */
function setPragma(database: Database, name: string, value: string, expected: string | number): void {
  database.pragma(`${name} = ${value}`);
  const found = database.pragma(name, { simple: true });
  if (found !== expected) throw new Error(`SQLite gives ${name} = ${String(found)}, ${expected} is needed`);
}

function checkDamage(database: Database, file: string): void {
  if (statSync(file).size <= WHOLE_CHECK_MAX_BYTES) checkPages(database, file);
}

/** Searches the whole file for pages and rows that SQLite cannot read. @throws DatabaseDamagedError */
export function checkPages(database: Database, file: string): void {
  // It reads each page once, so none need stay in memory.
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
  for (const [step, sql] of migrations.entries()) {
    const schema = FIRST_SCHEMA + step;
    if (schema <= version) continue;
    database.transaction(() => {
      database.exec(sql);
      database.pragma(`user_version = ${schema}`);
    })();
    log.debug({ file, schema }, `Database schema updated to ${schema}`);
  }
}

/**
 * Remembers which files are open under these paths. SQLite goes on writing to a file that was deleted or moved, without an
 * error, and what it writes then is lost or stands where no later start looks for it.
 */
class FileGuard {
  readonly #files: readonly Identity[];

  /** Call it once the files are open; paths that lead to nothing are left out. */
  constructor(paths: readonly string[]) {
    this.#files = paths.flatMap((path) => identityOf(path) ?? []);
  }

  /** What is wrong, in words; undefined if all of the files are where they were. Takes some microseconds. */
  problem(): string | undefined {
    for (const { path, device, inode } of this.#files) {
      const found = identityOf(path);
      if (found === undefined) return `${basename(path)} is gone`;
      if (found.device !== device || found.inode !== inode) return `${basename(path)} is another file`;
    }
    return undefined;
  }
}

/** Undefined also where the path cannot be followed: its directory may be gone, or no longer readable. */
function identityOf(path: string): Identity | undefined {
  try {
    const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
    return stats && { path, device: stats.dev, inode: stats.ino };
  } catch {
    return undefined;
  }
}
