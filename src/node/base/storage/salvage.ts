import { statSync } from 'node:fs';
import { hashFromBytes, type Hash } from '../../../consensus/codec.js';
import { hash256 } from '../../../consensus/hash.js';
import { HEADER_BYTES } from '../../../consensus/header.js';
import { copyTables, type CopyReport } from './copy-tables.js';
import { Connection } from './database-file.js';
import { isCorruption, tryRead } from './read-corrupt.js';
import { checkSchema } from './storage-errors.js';
import type { Database } from './database.js';

/** A block as it was read from the database. The caller must validate it again. */
export interface FoundBlock {
  readonly id: number;
  /** Arrival time, in milliseconds since the epoch. */
  readonly receivedMs: number;
  /** Header and body. */
  readonly bytes: Buffer;
}

interface FoundEntry {
  readonly id: number;
  readonly acknowledged: number;
  readonly bytes: Buffer;
}

interface HeaderRow {
  readonly id: number;
  readonly header: Buffer | null;
}

interface BlockRow {
  readonly id: number;
  readonly received_ms: number;
  readonly header: Buffer | null;
  readonly body: Buffer | null;
}

interface Statement<Row> {
  get(key: number): Row | undefined;
}

/** Lower bound on the size of a block's row: a header plus the smallest body. */
const SMALLEST_BLOCK_ROW_BYTES = 160;
const SMALLEST_ENTRY_ROW_BYTES = 50;
const HEADERS_PER_REPORT = 5_000;

/**
 * Reads whatever is still readable in a database that may be corrupt anywhere. It reads row by row, skips unreachable
 * rows, and uses only the tables' primary keys, never an index. The data that it returns is not validated.
 */
export class Salvage {
  readonly #database: Database;
  readonly #fileBytes: number;
  #unreadable = 0;
  #blockById: Statement<BlockRow> | undefined;

  /** @throws DatabaseTooOldError, DatabaseTooNewError */
  constructor(readonly file: string) {
    this.#database = new Connection(file, { fileMustExist: true });
    try {
      // Without these settings, SQLite refuses to read a file that is shorter than its header claims.
      this.#database.unsafeMode(true);
      tryRead(() => this.#database.pragma('writable_schema = ON'));
      // Merge the WAL into the database file. A reindex later replaces this file and keeps the old one, which should
      // then be complete without its WAL.
      tryRead(() => this.#database.pragma('wal_checkpoint(TRUNCATE)'));
      const version = tryRead(() => this.#database.pragma('user_version', { simple: true }) as number) ?? 0;
      checkSchema(file, version);
      this.#fileBytes = this.#sizeOf();
      // Without a transaction, each row read would acquire and release the file lock.
      tryRead(() => this.#database.exec('BEGIN'));
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  /** Number of parts of the file that were requested but could not be read. */
  get unreadable(): number {
    return this.#unreadable;
  }

  /** Approximate number of blocks, for a progress display. */
  get blockCount(): number {
    return this.#highestKey('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES);
  }

  /**
   * Returns the ids of the tip and its ancestors, lowest first. The list goes down only as far as the headers are
   * readable. This reads the headers of all blocks.
   * @param onProgress called at intervals with the number of headers read, and awaited.
   */
  async activeBlockIds(onProgress: (done: number) => Promise<void>): Promise<number[]> {
    const links = new Map<Hash, { readonly id: number; readonly previousHash: Hash }>();
    let next: Hash | undefined;
    tryRead(() => {
      const tip = this.#database.prepare<[], Buffer>('SELECT hash FROM chain_tip').pluck().get();
      if (tip !== undefined) next = hashFromBytes(tip);
    });
    if (next === undefined) return [];
    // Do not count unreadable rows here. They are counted when the blocks themselves are read.
    const unreadable = this.#unreadable;
    const rows = this.#prepare<HeaderRow>('SELECT id, header FROM blocks NOT INDEXED WHERE id > ? ORDER BY id LIMIT 1');
    for (const { id, header } of this.#scan('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES, rows)) {
      if (!Buffer.isBuffer(header) || header.length !== HEADER_BYTES) continue;
      links.set(hash256(header), { id, previousHash: hashFromBytes(header, 4) });
      if (links.size % HEADERS_PER_REPORT === 0) await onProgress(links.size);
    }
    this.#unreadable = unreadable;
    const ids: number[] = [];
    for (let link; (link = links.get(next)) !== undefined; next = link.previousHash) ids.push(link.id);
    return ids.reverse();
  }

  /** Returns the hashes of the blocks that the mempool has not reconciled yet. */
  unreconciledBlocks(): Hash[] {
    const headers = tryRead(() =>
      this.#database
        .prepare<[], Buffer | null>('SELECT header FROM unsettled_blocks JOIN blocks ON blocks.id = block_id')
        .pluck()
        .all(),
    );
    if (headers === undefined) {
      this.#unreadable++;
      return [];
    }
    return headers.flatMap((header) => (Buffer.isBuffer(header) ? hash256(header) : []));
  }

  block(id: number): FoundBlock | undefined {
    this.#blockById ??= this.#blockRows('id = ?');
    return tryRead(() => toBlock(this.#blockById!.get(id)));
  }

  /** Yields all blocks whose ids are not in `except`, in order of arrival, so parents precede their children. */
  *blocks(except: ReadonlySet<number>): Generator<FoundBlock> {
    for (const row of this.#scan('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES, this.#blockRows('id > ?'), except)) {
      const block = toBlock(row);
      if (block === undefined) this.#unreadable++;
      else yield block;
    }
  }

  /** Yields the mempool's entries in order. */
  *entries(): Generator<FoundEntry> {
    const next = this.#prepare<FoundEntry>(
      'SELECT sequence AS id, acknowledged, bytes FROM mempool WHERE sequence > ? ORDER BY sequence LIMIT 1',
    );
    for (const entry of this.#scan('mempool', 'sequence', SMALLEST_ENTRY_ROW_BYTES, next)) {
      if (Buffer.isBuffer(entry.bytes)) yield entry;
      else this.#unreadable++;
    }
  }

  /**
   * Copies the tables and `meta` keys that the registry (tables.ts) marks as `copy`. Returns a report of what was not
   * copied.
   */
  copyTables(target: Database): Omit<CopyReport, 'unreadable'> {
    const { unreadable, ...report } = copyTables(this.#database, target);
    this.#unreadable += unreadable;
    return report;
  }

  close(): void {
    this.#database.close();
  }

  #blockRows(condition: string): Statement<BlockRow> {
    return this.#prepare(
      `SELECT id, received_ms, header, body FROM blocks NOT INDEXED WHERE ${condition} ORDER BY id LIMIT 1`,
    );
  }

  /** Prepares a query. If its table cannot be found, returns a statement that finds no rows. */
  #prepare<Row>(sql: string): Statement<Row> {
    const statement = tryRead(() => this.#database.prepare<[number], Row>(sql));
    if (statement !== undefined) return statement;
    this.#unreadable++;
    return { get: () => undefined };
  }

  /** Yields a table's rows in key order. Skips corrupt parts one key at a time until a row is readable again. */
  *#scan<Row extends { readonly id: number }>(
    table: string,
    key: string,
    rowBytes: number,
    next: Statement<Row>,
    except: ReadonlySet<number> = new Set(),
  ): Generator<Row> {
    const last = this.#highestKey(table, key, rowBytes);
    let isReadable = true;
    for (let after = this.#lowestKey(table, key) - 1; after < last;) {
      if (except.has(after + 1)) {
        after++;
        isReadable = true;
        continue;
      }
      let row: Row | undefined;
      let isDamaged: boolean;
      try {
        row = next.get(after);
        // In a corrupt B-tree, a search can return any row. Treat a row that is not after the previous one as
        // corruption, or the scan would loop forever.
        isDamaged = row !== undefined && row.id <= after;
      } catch (error) {
        if (!isCorruption(error)) throw error;
        isDamaged = true;
      }
      if (isDamaged) {
        if (isReadable) this.#unreadable++;
        isReadable = false;
        after++;
        continue;
      }
      isReadable = true;
      if (row === undefined) return;
      after = row.id;
      yield row;
    }
  }

  #lowestKey(table: string, key: string): number {
    return tryRead(() => this.#pluck(`SELECT min(${key}) FROM ${table} NOT INDEXED`)) ?? 0;
  }

  /** Returns the table's highest key or, if that is unreadable, the maximum number of rows that fit into the file. */
  #highestKey(table: string, key: string, rowBytes: number): number {
    const maxRows = Math.ceil(this.#fileBytes / rowBytes);
    try {
      return this.#pluck(`SELECT max(${key}) FROM ${table} NOT INDEXED`) ?? 0;
    } catch (error) {
      if (!isCorruption(error)) throw error;
      return maxRows;
    }
  }

  #pluck(sql: string): number | undefined {
    return this.#database.prepare<[], number | null>(sql).pluck().get() ?? undefined;
  }

  #sizeOf(): number {
    const count = tryRead(() => this.#database.pragma('page_count', { simple: true }) as number) ?? 0;
    const size = tryRead(() => this.#database.pragma('page_size', { simple: true }) as number) ?? 0;
    return Math.max(count * size, statSync(this.file).size);
  }
}

function toBlock(row: BlockRow | undefined): FoundBlock | undefined {
  if (!Buffer.isBuffer(row?.header) || !Buffer.isBuffer(row.body)) return undefined;
  return { id: row.id, receivedMs: row.received_ms, bytes: Buffer.concat([row.header, row.body]) };
}
