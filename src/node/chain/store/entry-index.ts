import type { Hash } from '../../../consensus/codec.js';
import type { Transaction } from '../../../consensus/transaction.js';
import type { Database } from '../../storage/database.js';
import type { MetaKey } from '../../storage/tables.js';
import { createReadTogether, type ReadTogether } from '../../storage/transact.js';
import {
  OFFSETS,
  WaitingRows,
  append,
  eachRow,
  firstOf,
  inOrder,
  prefixOf,
  toPlace,
  type EntryPlace,
  type Rows,
} from './entry-rows.js';

/** Rows that are being written. */
interface Flush {
  readonly waiting: WaitingRows;
  readonly rows: Rows;
  /** With the last row, those of all blocks up to this one are in the table. */
  readonly upToBlock: number;
  written: number;
}

/** Ids that one step looks up. In a big index each is a page of its own. */
const LOOKUP_IDS = 1_000;
/** As many rows and blocks wait before they are written. The more there are, the more rows meet in a page. */
const FLUSH_ROWS = 16_384;
/** Rows that one commit writes; neighbours, so that they change few pages. */
const STEP_ROWS = 2_000;
/** Rows that one statement writes. */
const BULK = 250;
/** Row of `meta`: the last block of those whose rows are all in the table. */
const INDEXED_KEY: MetaKey = 'entries_indexed_to';

/**
 * Which blocks hold which entries. Ids are random, so the rows of a block change as many pages of the table as it has entries.
 * That would be most of what a block costs. So rows wait in memory, and are written in their order, in steps, once there are
 * many. After a crash the blocks whose rows are missing are read again.
 */
export class EntryIndex {
  readonly #readTogether: ReadTogether;
  readonly #statements: ReturnType<typeof prepareStatements>;
  #waiting = new WaitingRows();
  #flush: Flush | undefined;
  /** Came with the transaction that is open. */
  #uncommitted: { readonly blockId: number; readonly transactions: readonly Transaction[] }[] = [];
  #lastBlock = 0;
  /** Since rows were last taken to be written. */
  #blocks = 0;
  /** Are the rows that wait to be written although they are few? */
  #isDue = false;
  /** Blocks without rows that cannot be read: each may hold any entry. */
  readonly #unreadable = new Set<number>();
  #lookAheads: WeakRef<LookAhead>[] = [];

  constructor(database: Database) {
    this.#readTogether = createReadTogether(database);
    this.#statements = prepareStatements(database);
  }

  /** Should writeStep() be called? */
  get isBehind(): boolean {
    return this.#flush !== undefined || this.#isDue || this.waiting >= FLUSH_ROWS;
  }

  /** From now on writeStep() should be called until all that waits now is written. */
  expedite(): void {
    this.#isDue = this.waiting > 0;
  }

  /** What a start would have to do anew: rows in memory alone, and blocks that hold them or have none. */
  get waiting(): number {
    return this.#waiting.size + this.#blocks + (this.#flush?.waiting.size ?? 0);
  }

  /** Adds the entries of a block, within the transaction that stores it. */
  add(blockId: number, transactions: readonly Transaction[]): void {
    const others = this.#othersThan(transactions);
    eachRow(blockId, transactions, (prefix, place) => {
      this.#waiting.add(prefix, place);
      for (const ahead of others) ahead.see(prefix, place);
    });
    this.#uncommitted.push({ blockId, transactions });
  }

  /** The transaction with what was added is on disk. */
  committed(): void {
    this.#lastBlock = this.#uncommitted.at(-1)?.blockId ?? this.#lastBlock;
    this.#blocks += this.#uncommitted.length;
    this.#uncommitted = [];
  }

  /** The transaction with what was added failed. After a restart, another block may get the id of one of these. */
  rolledBack(): void {
    for (const { blockId, transactions } of this.#uncommitted) {
      eachRow(blockId, transactions, (prefix, place) => this.#waiting.remove(prefix, place));
    }
    this.#uncommitted = [];
  }

  /** Writes some of the rows that wait, if there are any. @param transact runs the write, and throws when it fails. */
  writeStep(transact: (write: () => void) => void): void {
    const flush = (this.#flush ??= this.#beginFlush());
    const { rows, written } = flush;
    const end = Math.min(rows.places.length, written + STEP_ROWS);
    const isLast = end === rows.places.length;
    transact(() => {
      this.#write(rows, written, end);
      if (isLast) this.#statements.saveIndexed.run(INDEXED_KEY, flush.upToBlock);
    });
    flush.written = end;
    if (isLast) this.#flush = undefined;
  }

  /** The last block of those whose rows are all in the table, as far as a former run has come. */
  loadIndexed(): number {
    return this.#statements.indexed.get(INDEXED_KEY) ?? 0;
  }

  /** Hands in a later block. @param transactions undefined where it cannot be read. */
  restore(blockId: number, transactions: readonly Transaction[] | undefined): void {
    this.#lastBlock = Math.max(this.#lastBlock, blockId);
    this.#blocks += 1;
    if (transactions === undefined) this.#unreadable.add(blockId);
    else eachRow(blockId, transactions, (prefix, place) => this.#waiting.add(prefix, place));
  }

  /** The block can be read again. */
  mended(blockId: number, transactions: readonly Transaction[]): void {
    if (this.#unreadable.delete(blockId)) this.restore(blockId, transactions);
  }

  /** Where entries with these ids may be. Only 48 bits of the ids are compared: the caller has to compare the rest. */
  find(ids: readonly Hash[]): Map<Hash, EntryPlace[]> {
    const found = new Map<Hash, EntryPlace[]>();
    const find = (): void => {
      for (const id of ids) {
        const places = this.#placesOf(prefixOf(id));
        if (places.length > 0) found.set(id, places.map(toPlace));
      }
    };
    if (ids.length > 1) this.#readTogether(find);
    else find();
    return found;
  }

  #placesOf(prefix: number): number[] {
    const places = this.#statements.placesOf.all(prefix);
    this.#flush?.waiting.addTo(places, prefix);
    this.#waiting.addTo(places, prefix);
    for (const blockId of this.#unreadable) places.push(blockId * OFFSETS);
    return places;
  }

  /** Begins to look up where the entries of a block stand that is about to be stored. */
  lookAhead(transactions: readonly Transaction[]): LookAhead {
    const ahead = new LookAhead(transactions, (ids) => this.find(ids));
    this.#lookAheads.push(new WeakRef(ahead));
    return ahead;
  }

  /** Drops the one of the block that is stored now, and those whose blocks were given up. */
  #othersThan(stored: readonly Transaction[]): LookAhead[] {
    if (this.#lookAheads.length === 0) return [];
    const all = this.#lookAheads.flatMap((ref) => ref.deref() ?? []);
    for (const one of all) if (one.transactions === stored) one.end();
    const others = all.filter((one) => one.transactions !== stored);
    if (others.length < this.#lookAheads.length) this.#lookAheads = others.map((one) => new WeakRef(one));
    return others;
  }

  #beginFlush(): Flush {
    const waiting = this.#waiting;
    this.#waiting = new WaitingRows();
    this.#blocks = 0;
    this.#isDue = false;
    // What cannot be read now is read again at the next start.
    const upToBlock = Math.min(this.#lastBlock, ...Array.from(this.#unreadable, (blockId) => blockId - 1));
    return { waiting, rows: waiting.inOrder(), upToBlock, written: 0 };
  }

  #write({ prefixes, places }: Rows, start: number, end: number): void {
    let row = start;
    for (; row + BULK <= end; row += BULK) {
      const many = Array.from({ length: BULK }, (_, index) => [prefixes[row + index]!, places[row + index]!]);
      this.#statements.insertMany.run(...many.flat());
    }
    for (; row < end; row++) this.#statements.insertOne.run(prefixes[row]!, places[row]!);
  }
}

/**
 * Where the entries of one block stand in other blocks: looked up in steps before it is stored, and kept up to date as other
 * blocks are stored meanwhile.
 */
export class LookAhead {
  readonly #places = new Map<Hash, EntryPlace[]>();
  /** In the order of their prefixes. */
  readonly #ids: readonly Hash[];
  readonly #prefixes: Float64Array;
  #done = 0;

  constructor(
    readonly transactions: readonly Transaction[],
    private readonly find: (ids: readonly Hash[]) => ReadonlyMap<Hash, readonly EntryPlace[]>,
  ) {
    const { order, prefixes } = inOrder(transactions);
    this.#ids = order.map((index) => transactions[index]!.id);
    this.#prefixes = prefixes;
  }

  get isDone(): boolean {
    return this.#done >= this.#ids.length;
  }

  /** Places of all that were found. */
  get places(): ReadonlyMap<Hash, readonly EntryPlace[]> {
    return this.#places;
  }

  step(): void {
    const part = this.#ids.slice(this.#done, this.#done + LOOKUP_IDS);
    this.#done += LOOKUP_IDS;
    for (const [id, places] of this.find(part)) for (const place of places) append(this.#places, id, place);
  }

  /** Its own block is being stored. If that fails, it does not know what others store before the next attempt. */
  end(): void {
    this.#done = -Infinity;
  }

  /** Another block is stored, with this entry. */
  see(prefix: number, place: number): void {
    let at = firstOf(this.#prefixes, prefix);
    for (; this.#prefixes[at] === prefix; at++) append(this.#places, this.#ids[at]!, toPlace(place));
  }
}

function prepareStatements(database: Database) {
  // Rows that a crash left of a block which is not whole yet are written again.
  const insert = 'INSERT OR IGNORE INTO entries (prefix, place) VALUES';
  return {
    insertOne: database.prepare<[number, number]>(`${insert} (?, ?)`),
    insertMany: database.prepare<number[]>(`${insert} ${Array(BULK).fill('(?, ?)').join(', ')}`),
    placesOf: database.prepare<[number], number>('SELECT place FROM entries WHERE prefix = ?').pluck(),
    indexed: database.prepare<[string], number>('SELECT value FROM meta WHERE key = ?').pluck(),
    saveIndexed: database.prepare<[string, number]>('REPLACE INTO meta (key, value) VALUES (?, ?)'),
  };
}
