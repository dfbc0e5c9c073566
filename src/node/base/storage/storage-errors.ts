import Sqlite from 'better-sqlite3';
import { TransientFault } from '../common/transient-fault.js';
import { EXPLANATION } from '../common/logging/readable-log.js';
import { COIN_SCHEMA, FIRST_SCHEMA, SCHEMA } from './migrations.js';

export class DataDirInUseError extends Error {
  override readonly name = 'DataDirInUseError';

  constructor(readonly dataDir: string) {
    super(`data directory ${dataDir} is in use by another node; stop that one, or give this one its own node.data_dir`);
  }
}

/** The database is not corrupt, but this program cannot open it. The message says why, and what to do. */
export class DatabaseUnusableError extends Error {
  override readonly name = 'DatabaseUnusableError';
}

/** @throws DatabaseUnusableError unless this program supports schema `found`, or it is 0, as in an empty database. */
export function checkSchema(file: string, found: number): void {
  const newest = Math.max(SCHEMA, COIN_SCHEMA);
  if (found > newest) {
    throw new DatabaseUnusableError(
      `database ${file} has schema ${found}, this minichain knows ${newest}: start the newer minichain that wrote it`,
    );
  }
  if (found > 0 && found < FIRST_SCHEMA) {
    throw new DatabaseUnusableError(
      `database ${file} was written by an earlier minichain (schema ${found}, this one reads ${FIRST_SCHEMA} and later), whose ` +
        'data cannot be migrated: move the file away or set another node.data_dir to start a new chain',
    );
  }
}

/** Ends every message that advises the operator to do without a database. */
export const ONLY_COPY =
  'Peers may lack entries that were pending on this node: see "Save pending entries" in docs/backup.md';

const REINDEX =
  "run `minichain reindex` with this node's configuration: it rebuilds the database from what is still readable " +
  'and keeps the corrupt file. Do not delete the database: peers have its blocks, but may lack its pending entries';

/** A database file is corrupt. The message names the file and the remedy. */
export class DatabaseDamagedError extends Error {
  override readonly name = 'DatabaseDamagedError';

  /** @param what describes the corruption. */
  constructor(
    readonly file: string,
    readonly what: string,
    { remedy = REINDEX, ...options }: ErrorOptions & { remedy?: string } = {},
  ) {
    super(`database ${file} is corrupt: ${what}. To recover: ${remedy}`, options);
  }

  get [EXPLANATION](): string {
    return this.message;
  }
}

/** The database cannot be opened for an external reason, such as a full or failing disk or missing permissions. */
export function diskError(file: string, cause: Error): DatabaseUnusableError {
  const message = `database ${file} cannot be used: ${cause.message}; check the disk and the file's permissions`;
  return new DatabaseUnusableError(message, { cause });
}

/**
 * Another program is writing to the database or has it locked. Nothing was written, and the next attempt may succeed.
 */
export class DatabaseBusyError extends TransientFault {
  override readonly name = 'DatabaseBusyError';

  constructor(file: string, { isRecovering = false, ...options }: ErrorOptions & { isRecovering?: boolean } = {}) {
    const what = `another program holds a lock on database ${file}`;
    const remedy = isRecovering
      ? 'after an unclean stop, the node needs the database to itself. Stop that program (a backup, for example) or let it finish, then start again'
      : 'stop that program, or have it end its transaction';
    super(`${what}: ${remedy}`, 'database-locked', 1, options);
  }
}

export const DATA_DIR_LOST = 'data-dir-lost';

/** The files that this process has open are no longer those in the data directory. Nothing was written. */
export class DataDirLostError extends TransientFault {
  override readonly name = 'DataDirLostError';

  constructor(dataDir: string, what: string) {
    super(
      `data directory ${dataDir} was moved, deleted or replaced while the node runs (${what}): move it back, or restart ` +
        'the node with the right node.data_dir',
      DATA_DIR_LOST,
      10,
    );
  }
}

/**
 * Runs `open` and converts SQLite's disk and permission errors to a DatabaseUnusableError about `file`. Other errors
 * are rethrown.
 */
export function translatingDiskErrors<T>(file: string, open: () => T): T {
  try {
    return open();
  } catch (error) {
    if (error instanceof Sqlite.SqliteError && /^SQLITE_(FULL|IOERR|CANTOPEN|READONLY|PERM)/.test(error.code)) {
      throw diskError(file, error);
    }
    throw error;
  }
}

/**
 * Reports whether a write failed because the disk is full or the database reached its size limit. Nothing was written.
 */
export function isStorageFull(error: unknown): boolean {
  return error instanceof Sqlite.SqliteError && error.code === 'SQLITE_FULL';
}

/** Reports whether another connection holds a lock that was needed. */
export function isBusy(error: unknown): boolean {
  return error instanceof Sqlite.SqliteError && /^SQLITE_(BUSY|LOCKED)/.test(error.code);
}

/** SQLite reports an exhausted quota or a limit on the file size in this way, and not as a full disk. */
export function isFailedWrite(error: unknown): boolean {
  return error instanceof Sqlite.SqliteError && error.code === 'SQLITE_IOERR_WRITE';
}

/** Returns undefined instead of throwing if SQLite finds corruption. Use it for data that can be derived again. */
export function unlessCorrupt<T>(read: () => T): T | undefined {
  try {
    return translatingCorruption('', read);
  } catch (error) {
    if (error instanceof DatabaseDamagedError) return undefined;
    throw error;
  }
}

/**
 * Runs `read` and converts SQLite's corruption errors to a DatabaseDamagedError about `file`, and its locking errors to
 * a DatabaseBusyError. Other errors are rethrown.
 */
export function translatingCorruption<T>(file: string, read: () => T, remedy = REINDEX): T {
  try {
    return read();
  } catch (error) {
    if (isBusy(error)) throw new DatabaseBusyError(file, { cause: error });
    if (error instanceof Sqlite.SqliteError && /^SQLITE_(CORRUPT|NOTADB|IOERR_(SHORT_)?READ)/.test(error.code)) {
      throw new DatabaseDamagedError(file, error.message, { cause: error, remedy });
    }
    throw error;
  }
}
