import { statSync } from 'node:fs';
import { HASH_BYTES, ZERO_HASH, hashFromBytes, type Hash } from '../../../../consensus/codec.js';
import type { CoinRules } from '../../../../consensus/coins/money.js';
import { hash256 } from '../../../../consensus/hash.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { loadCoinRules } from '../coin-schema.js';
import { copyTables, type CopyProgress, type CopyReport } from './copy-tables.js';
import { Connection, limitCache } from '../database-file.js';
import type { IdRange, IdRanges } from './id-ranges.js';
import { loadLostTip, type LostTip } from '../lost-tip.js';
import { isCorruption, tryRead } from './read-corrupt.js';
import { checkSchema } from '../storage-errors.js';
import type { Database } from '../database.js';

/** A block as it was read from the database. The caller must validate it again. */
export interface FoundBlock {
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
  iterate(from: number): Iterable<Row>;
}

/** Lower bound on the size of a block's row: a header plus the smallest body. */
const SMALLEST_BLOCK_ROW_BYTES = 160;
const SMALLEST_ENTRY_ROW_BYTES = 50;
const WHOLE_TABLE: IdRange = { first: -Infinity, last: Infinity };
const HEADERS_PER_REPORT = 5_000;
/** The rows are read in key order, so few pages are needed twice. */
const PAGE_CACHE_KIB = 512;

/**
 * Reads whatever is still readable in a database that may be corrupt anywhere. It reads row by row, skips unreachable
 * rows, and uses only the tables' primary keys, never an index. The data that it returns is not validated.
 */
export class Salvage {
  readonly #database: Database;
  readonly #fileBytes: number;
  #unreadable = 0;

  /** @throws DatabaseUnusableError */
  constructor(readonly file: string) {
    this.#database = new Connection(file, { fileMustExist: true });
    try {
      // Without these settings, SQLite refuses to read a file that is shorter than its header claims.
      this.#database.unsafeMode(true);
      tryRead(() => this.#database.pragma('writable_schema = ON'));
      tryRead(() => limitCache(this.#database, PAGE_CACHE_KIB));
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

  get coinRules(): CoinRules | undefined {
    return tryRead(() => loadCoinRules(this.#database));
  }

  /** The tip, or the higher one that an earlier reindex has lost and the node has not fetched yet. */
  get highestTip(): LostTip {
    const sql = 'SELECT height, hash FROM chain_tip LEFT JOIN blocks ON blocks.id = block_id';
    const row = tryRead(() => this.#database.prepare<[], { height: unknown; hash: unknown }>(sql).get());
    const height = typeof row?.height === 'number' ? row.height : this.blockCount - 1;
    const hash = Buffer.isBuffer(row?.hash) && row.hash.length === HASH_BYTES ? hashFromBytes(row.hash) : undefined;
    const earlier = tryRead(() => loadLostTip(this.#database));
    return earlier !== undefined && earlier.height >= height ? earlier : { height, hash };
  }

  /** Approximate number of blocks, for a progress display. */
  get blockCount(): number {
    return this.#highestKey('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES);
  }

  /**
   * Adds the ids of the tip and its ancestors to `active`. A parent is always stored before its child, so one backward
   * pass over the headers finds them all. If that pass does not reach `genesis`, `active` is left empty: the blocks at
   * the top would be copied before their ancestors, which a forward pass may still find.
   * @param onProgress called at intervals with the number of headers read, and awaited.
   * @returns whether the active chain was found.
   */
  async findActiveBlocks(
    active: IdRanges,
    genesis: Hash,
    onProgress: (done: number) => Promise<void>,
  ): Promise<boolean> {
    const tip = tryRead(() => this.#database.prepare<[], Buffer>('SELECT hash FROM chain_tip').pluck().get());
    if (tip === undefined) return false;
    let wanted = hashFromBytes(tip);
    let done = 0;
    const found: { first: number; readonly last: number }[] = [];
    for (const { id, header } of this.#headersBackwards()) {
      if (Buffer.isBuffer(header) && header.length === HEADER_BYTES && hash256(header) === wanted) {
        const range = found.at(-1);
        if (range?.first === id + 1) range.first = id;
        else found.push({ first: id, last: id });
        wanted = hashFromBytes(header, 4);
        if (wanted === ZERO_HASH) break;
      }
      if (++done % HEADERS_PER_REPORT !== 0) continue;
      active.add(found.splice(0));
      await onProgress(done);
    }
    // No descendant would show that the tip's own row is missing.
    if (wanted === hashFromBytes(tip) && wanted !== genesis) this.#unreadable ||= 1;
    // The genesis block's own row is not needed.
    const isFound = wanted === ZERO_HASH || wanted === genesis;
    if (isFound) active.add(found);
    else active.clear();
    return isFound;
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

  /** Yields the blocks in these ranges of ids, in order of arrival, so parents precede their children. */
  *blocks(ranges: Iterable<IdRange>): Generator<FoundBlock> {
    const rows = this.#prepare<BlockRow>(
      'SELECT id, received_ms, header, body FROM blocks NOT INDEXED WHERE id >= ? ORDER BY id',
    );
    const all = this.#keysOf('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES);
    for (const range of ranges) {
      for (const { received_ms: receivedMs, header, body } of this.#scan(rows, all, range)) {
        if (Buffer.isBuffer(header) && Buffer.isBuffer(body))
          yield { receivedMs, bytes: Buffer.concat([header, body]) };
        else this.#unreadable++;
      }
    }
  }

  /** Yields the mempool's entries in order. */
  *entries(): Generator<FoundEntry> {
    const rows = this.#prepare<FoundEntry>(
      'SELECT sequence AS id, acknowledged, bytes FROM mempool WHERE sequence >= ? ORDER BY sequence',
    );
    for (const entry of this.#scan(rows, this.#keysOf('mempool', 'sequence', SMALLEST_ENTRY_ROW_BYTES))) {
      if (Buffer.isBuffer(entry.bytes)) yield entry;
      else this.#unreadable++;
    }
  }

  /**
   * Copies the tables and `meta` keys that the registry (tables.ts) marks as `copy`. Returns a report of what was not
   * copied.
   */
  async copyTables(target: Database, onProgress: CopyProgress): Promise<Omit<CopyReport, 'unreadable'>> {
    const { unreadable, ...report } = await copyTables(this.#database, target, onProgress);
    this.#unreadable += unreadable;
    return report;
  }

  close(): void {
    this.#database.close();
  }

  /** Does not count unreadable rows. They are counted when the blocks themselves are read. */
  *#headersBackwards(): Generator<HeaderRow> {
    const previous = tryRead(() =>
      this.#database.prepare<[number], HeaderRow>(
        'SELECT id, header FROM blocks NOT INDEXED WHERE id <= ? ORDER BY id DESC LIMIT 1',
      ),
    );
    if (previous === undefined) return;
    const maxRows = Math.ceil(this.#fileBytes / SMALLEST_BLOCK_ROW_BYTES);
    for (let id = Number.MAX_SAFE_INTEGER; id > 0;) {
      const row = tryRead(() => previous.get(id) ?? 'end');
      if (row === 'end') return;
      if (row === undefined || row.id > id) id = Math.min(id - 1, maxRows);
      else {
        yield row;
        id = row.id - 1;
      }
    }
  }

  /** Prepares a query. If its table cannot be found, returns a statement that finds no rows. */
  #prepare<Row>(sql: string): Statement<Row> {
    const statement = tryRead(() => this.#database.prepare<[number], Row>(sql));
    if (statement !== undefined) return statement;
    this.#unreadable++;
    return { iterate: () => [] };
  }

  /**
   * Yields a table's rows in their stored order. It steps from row to row, because one corrupt key misleads the searches
   * for its neighbours. It searches only to skip a corrupt part, one key at a time until a row is readable again.
   * @param keys the table's lowest and highest key, which limit the searches at an open end of the range.
   */
  *#scan<Row extends { readonly id: number }>(
    rows: Statement<Row>,
    keys: IdRange,
    { first, last } = WHOLE_TABLE,
  ): Generator<Row> {
    const lastSearch = last === Infinity ? keys.last : last;
    let from = first === -Infinity ? keys.first : first;
    let isReadable = true;
    do {
      const sought = from;
      let isMisled = false;
      try {
        for (const row of rows.iterate(sought)) {
          // In a corrupt B-tree, a search can return any row. One below the key would be read again and again.
          isMisled = from === sought && row.id < sought;
          if (isMisled) break;
          isReadable = true;
          if (row.id > last) return;
          yield row;
          if (row.id === last) return;
          from = Math.max(from, row.id + 1);
        }
        if (!isMisled) return;
      } catch (error) {
        if (!isCorruption(error)) throw error;
      }
      if (isReadable) this.#unreadable++;
      isReadable = false;
      if (from === sought) from++;
    } while (from <= lastSearch);
  }

  #keysOf(table: string, key: string, rowBytes: number): IdRange {
    const lowest = tryRead(() => this.#pluck(`SELECT min(${key}) FROM ${table} NOT INDEXED`));
    const last = this.#highestKey(table, key, rowBytes);
    return {
      first: lowest !== undefined && Number.isSafeInteger(lowest) ? lowest : 0,
      last: Math.min(last, Number.MAX_SAFE_INTEGER),
    };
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
