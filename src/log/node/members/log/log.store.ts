import type { Hash } from '../../../../consensus/codec.js';
import type { Tiles } from '../../../consensus/proofs/log/log-tree.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { SET_META, type MetaKey } from '../../../../node/base/storage/tables.js';
import { createTransact, type Transact } from '../../../../node/base/storage/transact.js';

/** A stored checkpoint: the log size and its signature lines. */
export interface Signed {
  readonly size: number;
  readonly lines: string;
}

export interface SignedTime {
  readonly size: number;
  readonly time: number;
}

/** Key in the `meta` table for the hash of the last block in the log. */
const READ_TO_KEY: MetaKey = 'log_read_to';
/**
 * The number of tile levels, which is part of the stored format. A level covers 8 bits of a leaf index, so 8 levels
 * suffice for any log.
 */
const TILE_LEVELS = 8;
const MAX_SIGNED_ROWS = 8;

/** Stores the log's hashes, its size after each block, and the checkpoints that a quorum has signed. */
export interface LogStore extends Tiles {
  readonly transact: Transact;
  lastBlock(): Hash | undefined;
  /** Returns the number of leaves up to and including the block at this height, or 0 for a negative height. */
  sizeAt(height: number): number;
  setSize(height: number, size: number): void;
  setLastBlock(hash: Hash): void;
  /** Returns the first few stored checkpoints that have at least `size` leaves. */
  signedFrom(size: number): Signed[];
  /** Returns the last stored checkpoint that has at most `size` leaves, as a list of zero or one rows. */
  signedUpTo(size: number): Signed[];
  /**
   * Finds the last stored checkpoint that has at most `size` leaves. Returns its size, and the time at which it reached
   * a quorum, in seconds since the epoch.
   */
  signedTimeUpTo(size: number): SignedTime | undefined;
  /**
   * Stores a checkpoint that reached a quorum at `time`. A checkpoint is deleted as redundant if the next larger one
   * reached its quorum at the same time or earlier.
   */
  saveSigned(signed: Signed, time: number): void;
  dropSignedAbove(size: number): void;
}

export function openLogStore(database: Database): LogStore {
  const statements = prepareStatements(database);
  return {
    transact: createTransact(database),
    readTile(level, number) {
      const hashes = statements.readTile.get(tileId(level, number));
      if (hashes === undefined) throw new Error(`tile ${number} of level ${level} is missing from the log`);
      return hashes;
    },
    writeTile(level, number, hashes) {
      statements.writeTile.run(tileId(level, number), hashes);
    },
    lastBlock: () => statements.lastBlock.get(READ_TO_KEY),
    setLastBlock(hash) {
      statements.setLastBlock.run(READ_TO_KEY, hash);
    },
    sizeAt: (height) => statements.sizeAt.get(height) ?? 0,
    setSize(height, size) {
      statements.setSize.run(height, size);
    },
    signedFrom: (size) => statements.signedFrom.all(size, MAX_SIGNED_ROWS),
    signedUpTo: (size) => statements.signedUpTo.all(size),
    signedTimeUpTo: (size) => statements.signedTimeUpTo.get(size),
    saveSigned({ size, lines }, time) {
      statements.saveSigned.run(size, time, lines);
      statements.dropRedundantSigned.run(size);
    },
    dropSignedAbove(size) {
      statements.dropSignedAbove.run(size);
    },
  };
}

/** The key of a tile in `log_tiles`. */
function tileId(level: number, number: number): number {
  return number * TILE_LEVELS + level;
}

function prepareStatements(database: Database) {
  return {
    readTile: database.prepare<[id: number], Buffer>('SELECT hashes FROM log_tiles WHERE id = ?').pluck(),
    writeTile: database.prepare<[id: number, hashes: Buffer]>('REPLACE INTO log_tiles (id, hashes) VALUES (?, ?)'),
    lastBlock: database.prepare<[MetaKey], Hash>('SELECT value FROM meta WHERE key = ?').pluck(),
    setLastBlock: database.prepare<[MetaKey, Hash]>(SET_META),
    sizeAt: database.prepare<[height: number], number>('SELECT size FROM log_sizes WHERE height = ?').pluck(),
    setSize: database.prepare<[height: number, size: number]>('REPLACE INTO log_sizes (height, size) VALUES (?, ?)'),
    signedFrom: database.prepare<[size: number, limit: number], Signed>(
      'SELECT size, lines FROM log_signed WHERE size >= ? ORDER BY size LIMIT ?',
    ),
    signedUpTo: database.prepare<[size: number], Signed>(
      'SELECT size, lines FROM log_signed WHERE size <= ? ORDER BY size DESC LIMIT 1',
    ),
    signedTimeUpTo: database.prepare<[size: number], SignedTime>(
      'SELECT size, time FROM log_signed WHERE size <= ? ORDER BY size DESC LIMIT 1',
    ),
    saveSigned: database.prepare<[size: number, time: number, lines: string]>(
      'REPLACE INTO log_signed (size, time, lines) VALUES (?, ?, ?)',
    ),
    // Only the checkpoint just saved and its predecessor can have become redundant.
    dropRedundantSigned: database.prepare<[size: number]>(`
      DELETE FROM log_signed AS old
      WHERE size IN (SELECT size FROM log_signed WHERE size <= ? ORDER BY size DESC LIMIT 2)
        AND time >= (SELECT time FROM log_signed WHERE size > old.size ORDER BY size LIMIT 1)
    `),
    dropSignedAbove: database.prepare<[size: number]>('DELETE FROM log_signed WHERE size > ?'),
  };
}
