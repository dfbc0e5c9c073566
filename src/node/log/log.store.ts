import type { Hash } from '../../consensus/codec.js';
import type { Tiles } from '../../consensus/proofs/log-tree.js';
import type { Database } from '../storage/database.js';
import { createTransact, type Transact } from '../storage/transact.js';

/** The signature lines of the checkpoint of this size. */
export interface Signed {
  readonly size: number;
  readonly lines: string;
}

/** Not part of the schema: older programs pass them over, and the blocks give all but the signatures again. */
export function makeLogTables(database: Database): void {
  database.exec(`
    CREATE TABLE IF NOT EXISTS log_tiles (id INTEGER PRIMARY KEY, hashes BLOB NOT NULL) STRICT;
    CREATE TABLE IF NOT EXISTS log_sizes (height INTEGER PRIMARY KEY, size INTEGER NOT NULL) STRICT;
    CREATE TABLE IF NOT EXISTS log_signed (size INTEGER PRIMARY KEY, time INTEGER NOT NULL, lines TEXT NOT NULL) STRICT;
  `);
}

/** The hashes of the log, its size after each block, and the checkpoints that a quorum has signed. */
export interface LogStore extends Tiles {
  readonly transact: Transact;
  lastBlock(): Hash | undefined;
  /** 0 below the genesis. */
  sizeAt(height: number): number;
  setSize(height: number, size: number): void;
  setLastBlock(hash: Hash): void;
  /** The first few from this size on. */
  signedFrom(size: number): Signed[];
  /** The last one up to this size. */
  signedUpTo(size: number): Signed[];
  /** Of neighbours that prove the same time, the greater one is enough. */
  saveSigned(signed: Signed, time: number): void;
  dropSignedAbove(size: number): void;
}

export function openLogStore(database: Database): LogStore {
  makeLogTables(database);
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- LogStore says what each query gives
  const one = <T>(sql: string): ((...values: unknown[]) => T) => {
    const statement = database.prepare(sql).pluck();
    return (...values) => statement.get(...values) as T;
  };
  const write = (sql: string): ((...values: unknown[]) => void) => {
    const statement = database.prepare(sql);
    return (...values) => void statement.run(...values);
  };
  const signed = (where: string): ((size: number) => Signed[]) => {
    const statement = database.prepare<[number], Signed>(`SELECT size, lines FROM log_signed WHERE ${where}`);
    return (size) => statement.all(size);
  };
  const save = write('REPLACE INTO log_signed VALUES (?, ?, ?)');
  const thinOut = write(`
    DELETE FROM log_signed AS old WHERE size IN (SELECT size FROM log_signed WHERE size <= ? ORDER BY size DESC LIMIT 2)
    AND time >= (SELECT time FROM log_signed WHERE size > old.size ORDER BY size LIMIT 1)`);
  return {
    transact: createTransact(database),
    readTile: one('SELECT hashes FROM log_tiles WHERE id = ? + ? * 8'),
    writeTile: write('REPLACE INTO log_tiles VALUES (? + ? * 8, ?)'),
    lastBlock: one("SELECT value FROM meta WHERE key = 'log_read_to'"),
    setLastBlock: write("REPLACE INTO meta VALUES ('log_read_to', ?)"),
    sizeAt: one('SELECT total(size) FROM log_sizes WHERE height = ?'),
    setSize: write('REPLACE INTO log_sizes VALUES (?, ?)'),
    signedFrom: signed('size >= ? ORDER BY size LIMIT 8'),
    signedUpTo: signed('size <= ? ORDER BY size DESC LIMIT 1'),
    saveSigned({ size, lines }, time) {
      save(size, time, lines);
      thinOut(size);
    },
    dropSignedAbove: write('DELETE FROM log_signed WHERE size > ?'),
  };
}
