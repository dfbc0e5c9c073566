import { statSync } from 'node:fs';
import { hashFromBytes, type Hash } from '../../consensus/codec.js';
import { hash256 } from '../../consensus/hash.js';
import { HEADER_BYTES } from '../../consensus/header.js';
import { copyTables, type CopyReport } from './copy-tables.js';
import { Connection } from './database-file.js';
import { isCorruption, tryRead } from './read-corrupt.js';
import { checkSchema } from './storage-errors.js';
import type { Database } from './database.js';

/** A stored block as it was found; whoever takes it up checks it anew. */
export interface FoundBlock {
  readonly id: number;
  /** When it arrived, since the epoch. */
  readonly receivedMs: number;
  /** Header and body. */
  readonly bytes: Buffer;
}

/** `id`: its place in the order of arrival. */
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

/** Header and the smallest body: no block takes less of the file. */
const SMALLEST_BLOCK_ROW_BYTES = 160;
const SMALLEST_ENTRY_ROW_BYTES = 50;
const HEADERS_PER_REPORT = 5_000;

/**
 * Reads what can still be read of a database that may be damaged anywhere: rows one by one, past those that cannot be
 * reached. Trusts no index but the tables' own keys. Nothing found here is known to be right.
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
      // Else SQLite reads nothing at all of a file that is shorter than it says itself.
      this.#database.unsafeMode(true);
      tryRead(() => this.#database.pragma('writable_schema = ON'));
      // So that the file stands for itself, without a -wal beside it, when another takes its place.
      tryRead(() => this.#database.pragma('wal_checkpoint(TRUNCATE)'));
      const version = tryRead(() => this.#database.pragma('user_version', { simple: true }) as number) ?? 0;
      checkSchema(file, version);
      this.#fileBytes = this.#sizeOf();
      // Else each row that is read takes the lock on the file, and gives it back.
      tryRead(() => this.#database.exec('BEGIN'));
    } catch (error) {
      this.#database.close();
      throw error;
    }
  }

  /** Stretches of the file that were asked for and could not be read. */
  get unreadable(): number {
    return this.#unreadable;
  }

  /** About how many blocks there are; for a progress display. */
  get blockCount(): number {
    return this.#highestKey('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES);
  }

  /**
   * Ids of the active chain's blocks, from the lowest up: the tip and its ancestors, as far down as they can be read. It has
   * to read the headers of all blocks for that.
   * @param onProgress told now and then of how many it has read, and waited for.
   */
  async activeBlockIds(onProgress: (done: number) => Promise<void>): Promise<number[]> {
    const links = new Map<Hash, { readonly id: number; readonly previousHash: Hash }>();
    let next: Hash | undefined;
    tryRead(() => {
      const tip = this.#database.prepare<[], Buffer>('SELECT hash FROM chain_tip').pluck().get();
      if (tip !== undefined) next = hashFromBytes(tip);
    });
    if (next === undefined) return [];
    // What cannot be read is counted when the blocks themselves are.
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

  /** Hashes of the blocks whose entries the mempool has still to look at. */
  unsettledBlocks(): Hash[] {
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

  /** All but those with these ids, in order of arrival, so parents before their children. */
  *blocks(except: ReadonlySet<number>): Generator<FoundBlock> {
    for (const row of this.#scan('blocks', 'id', SMALLEST_BLOCK_ROW_BYTES, this.#blockRows('id > ?'), except)) {
      const block = toBlock(row);
      if (block === undefined) this.#unreadable++;
      else yield block;
    }
  }

  /** What waited in the mempool, in its order. */
  *entries(): Generator<FoundEntry> {
    const next = this.#prepare<FoundEntry>(
      'SELECT sequence AS id, acknowledged, bytes FROM mempool WHERE sequence > ? ORDER BY sequence LIMIT 1',
    );
    for (const entry of this.#scan('mempool', 'sequence', SMALLEST_ENTRY_ROW_BYTES, next)) {
      if (Buffer.isBuffer(entry.bytes)) yield entry;
      else this.#unreadable++;
    }
  }

  /** Copies the tables and `meta` keys that the registry marks as `copy`, and reports what it left behind. */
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

  /** Answers for a table that cannot even be found as if it were empty. */
  #prepare<Row>(sql: string): Statement<Row> {
    const statement = tryRead(() => this.#database.prepare<[number], Row>(sql));
    if (statement !== undefined) return statement;
    this.#unreadable++;
    return { get: () => undefined };
  }

  /** Steps over keys that lead to damage, one by one, until there is something to be read again. */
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
        // In a damaged tree the search may end anywhere: going back there would never end.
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

  /** The highest key of a table; where it cannot be read, no more rows than the file has room for. */
  #highestKey(table: string, key: string, rowBytes: number): number {
    const room = Math.ceil(this.#fileBytes / rowBytes);
    try {
      return this.#pluck(`SELECT max(${key}) FROM ${table} NOT INDEXED`) ?? 0;
    } catch (error) {
      if (!isCorruption(error)) throw error;
      return room;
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
