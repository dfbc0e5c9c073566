import type { BlockNode } from '../../../consensus/block-tree.js';
import { hashFromBytes, hashToBytes } from '../../../consensus/codec.js';
import type { Position } from '../../consensus/history/line.js';
import type { Database } from '../../../node/base/storage/database.js';
import { translatingCorruption } from '../../../node/base/storage/storage-errors.js';
import { createTransact, type Transact } from '../../../node/base/storage/transact.js';

/** Maps one term (the hash of a key or an author) to one entry of one stored block. */
export interface IndexRow extends Position {
  readonly term: number;
  readonly blockId: number;
  /** The entry's offset in bytes from the start of the block's body. */
  readonly offset: number;
  /** A prefix of the entry's id, used to verify the entry without reading the rest of its block. */
  readonly idPrefix: number;
}

/** 1 reads towards newer entries, and -1 towards older ones. */
export type Direction = 1 | -1;

type StoredBlock = Pick<BlockNode, 'id' | 'hash'>;

/** The part of the history index that is on disk. */
export class HistoryStore {
  readonly #file: string;
  readonly #transact: Transact;
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(database: Database) {
    this.#file = database.name;
    this.#transact = createTransact(database);
    this.#statements = prepareStatements(database);
  }

  /** Returns the last block whose rows, and whose ancestors' rows, are all on disk. */
  loadProgress(): StoredBlock | undefined {
    const row = translatingCorruption(this.#file, () => this.#statements.progress.get());
    return row && { id: row.id, hash: hashFromBytes(row.hash) };
  }

  /**
   * @param progress the last block that is fully on disk once these rows are saved; omit it to leave the stored
   * progress unchanged.
   */
  save(rows: readonly IndexRow[], progress?: StoredBlock): void {
    this.#transact(() => {
      for (const { term, height, index, blockId, offset, idPrefix } of rows) {
        this.#statements.add.run(term, height, index, blockId, offset, idPrefix);
      }
      if (progress !== undefined) this.#statements.setProgress.run(progress.id, hashToBytes(progress.hash));
    }, 'soon');
  }

  clear(): void {
    this.#transact(() => {
      this.#statements.clearRows.run();
      this.#statements.clearProgress.run();
    }, 'soon');
  }

  /** The nearest position of a term at or beyond `from`, on any branch. */
  nearestPosition(term: number, from: Position, direction: Direction): Position | undefined {
    const statement = direction === 1 ? this.#statements.first : this.#statements.last;
    return translatingCorruption(this.#file, () => statement.get(term, from.height, from.index));
  }

  find(term: number, { height, index }: Position, blockId: number): IndexRow | undefined {
    const row = translatingCorruption(this.#file, () => this.#statements.find.get(term, height, index, blockId));
    return row && { term, height, index, blockId, ...row };
  }
}

function prepareStatements(database: Database) {
  return {
    progress: database.prepare<[], { id: number; hash: Buffer }>('SELECT block_id AS id, hash FROM history_progress'),
    setProgress: database.prepare<[number, Buffer]>(
      'REPLACE INTO history_progress (one, block_id, hash) VALUES (1, ?, ?)',
    ),
    clearProgress: database.prepare('DELETE FROM history_progress'),
    clearRows: database.prepare('DELETE FROM history_rows'),
    add: database.prepare<[number, number, number, number, number, number]>(
      'REPLACE INTO history_rows (term, height, position, block_id, body_offset, id_prefix) VALUES (?, ?, ?, ?, ?, ?)',
    ),
    first: database.prepare<[number, number, number], Position>(`
      SELECT height, position AS "index" FROM history_rows
      WHERE term = ? AND (height, position) >= (?, ?) ORDER BY height, position LIMIT 1
    `),
    last: database.prepare<[number, number, number], Position>(`
      SELECT height, position AS "index" FROM history_rows
      WHERE term = ? AND (height, position) <= (?, ?) ORDER BY height DESC, position DESC LIMIT 1
    `),
    find: database.prepare<[number, number, number, number], Pick<IndexRow, 'offset' | 'idPrefix'>>(`
      SELECT body_offset AS "offset", id_prefix AS idPrefix FROM history_rows
      WHERE term = ? AND height = ? AND position = ? AND block_id = ?
    `),
  };
}
