import { closeSync, openSync, rmSync, statSync } from 'node:fs';
import Sqlite from 'better-sqlite3';

/**
 * On macOS, a plain fsync returns before the data is on disk, so a power cut could lose acknowledged writes. These
 * pragmas make SQLite wait for the disk. They have no effect on other systems.
 */
export const FULL_SYNC = 'PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON';

/** A connection to SQLite. The program opens its connections through this class, so that they all use FULL_SYNC. */
export class Connection extends Sqlite {
  constructor(file: string | Buffer, options?: Sqlite.Options) {
    super(file, options);
    this.exec(FULL_SYNC);
  }

  /** Only for code that never runs in minichain.html, because older browsers lack `using`. */
  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Creates an empty database file, by default for its owner only. SQLite would make it readable by all users. The WAL
 * and the other companion files inherit the mode.
 */
export function createDatabaseFile(file: string, mode = 0o600): void {
  closeSync(openSync(file, 'wx', mode));
}

export function limitCache(database: Sqlite.Database, kibibytes: number): void {
  database.pragma(`cache_size = -${kibibytes}`);
}

export function hasContent(file: string): boolean {
  return sizeOf(file) > 0;
}

/**
 * Reports whether the file contains a database. SQLite treats a one-byte file as empty, because it writes that byte
 * itself on some macOS file systems.
 */
export function hasDatabase(file: string): boolean {
  return sizeOf(file) > 1;
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

/** Removes the file and any companion files that SQLite created for it. */
export function removeDatabaseFile(file: string): void {
  for (const part of ['', '-wal', '-shm', '-journal']) rmSync(file + part, { force: true });
}
