import { crc32 } from 'node:zlib';
import { decodeBlock, openBlock, type Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { checkBody } from '../../../../consensus/check-block.js';
import { ByteReader, hashFromBytes, hashToBytes, type Hash } from '../../../../consensus/codec.js';
import { hash256 } from '../../../../consensus/hash.js';
import { HEADER_BYTES, type BlockHeader } from '../../../../consensus/header.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { readTransaction, type Transaction } from '../../../../consensus/transaction.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Database } from '../../../base/storage/database.js';
import { DatabaseDamagedError, translatingCorruption } from '../../../base/storage/storage-errors.js';
import {
  createReadTogether,
  createTransact,
  type Durability,
  type ReadTogether,
  type Transact,
} from '../../../base/storage/transact.js';
import { BlockDamagedError, unlessDamaged } from './block-damaged-error.js';
import { BodyCache } from './body-cache.js';
import { EntryIndex, MAX_INDEX_ROWS, type LookAhead } from './entry-index.store.js';
import type { EntryLocation } from './entry-rows.js';
import { MAX_RECENT_BLOCKS, RecentBlocks, type SavedBlock } from './recent-blocks.js';
import { InvalidBlockStore } from './invalid-blocks.store.js';

/** The fields of a stored header that determine its position in the tree. */
export type StoredHeader = { readonly id: number; readonly hash: Hash; readonly height: number } & Pick<
  BlockHeader,
  'previousHash' | 'time' | 'bits'
>;

export type StoredTip = Pick<BlockNode, 'id' | 'hash'>;

/** Number of blocks that are remembered as checked. The node checks a block again once it has forgotten it. */
const MAX_CHECKED = 32_768;

/**
 * The pages of the block tree store ids in 32 bits. A block's id is greater than its height, so this limit also keeps
 * heights and chain lengths within the 32 bits that they have in a coinbase and on the wire.
 */
export const MAX_BLOCK_ID = 0xffff_ffff;

/**
 * Stores blocks, the tip and the entry index in SQLite. All calls are synchronous, and writes must run inside
 * transact(). Blocks are identified by BlockNode.id, and BlockIndex finds that id for a hash.
 */
export class ChainStore {
  readonly #database: Database;
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #transact: Transact;
  readonly readTogether: ReadTogether;
  readonly recent = new RecentBlocks();
  readonly #bodies = new BodyCache();
  /** The ids of blocks whose body has been checked against its Merkle root. */
  readonly #checked = new BoundedMap<number, true>(MAX_CHECKED);
  readonly #index: EntryIndex;
  readonly invalidBlocks: InvalidBlockStore;
  #lastId: number;
  /** The blocks that the open transaction has saved. */
  readonly #saved: SavedBlock[] = [];
  #syncedId = -1;

  constructor(database: Database) {
    this.#database = database;
    this.#statements = prepareStatements(database);
    this.#transact = createTransact(database);
    this.readTogether = createReadTogether(database);
    this.#index = new EntryIndex(database);
    this.invalidBlocks = new InvalidBlockStore(database);
    this.#lastId = translatingCorruption(this.file, () => this.#statements.lastId.get()) ?? 0;
  }

  get isOpen(): boolean {
    return this.#database.open;
  }

  get file(): string {
    return this.#database.name;
  }

  /** See Transact. */
  transact(work: () => void, durability: Durability = 'now'): void {
    try {
      this.#transact(work, durability);
    } catch (error) {
      this.#saved.length = 0;
      this.#index.rolledBack();
      throw error;
    }
    this.#index.committed();
    const saved = this.#saved.splice(0);
    for (const block of saved.slice(-MAX_RECENT_BLOCKS)) this.recent.add(block);
    if (durability === 'now') this.#syncedId = saved.at(-1)?.node.id ?? this.#syncedId;
  }

  /** The blocks up to this id are known to be safe from a power cut. Later ones may be safe too. */
  get syncedId(): number {
    return this.#syncedId;
  }

  /** Whether a transaction is open, in which case transact() must not be called. */
  get isInTransaction(): boolean {
    return this.#database.inTransaction;
  }

  get lastId(): number {
    return this.#lastId;
  }

  /**
   * Allocates the id of the next block to be stored. Ids increase in order of arrival and may have gaps.
   * @throws if no id is left. That is a fault of this node, and says nothing about the block.
   */
  nextId(): number {
    if (this.lastId >= MAX_BLOCK_ID) {
      throw new Error('the block ids are used up, so no block can be stored: see "Counters" in docs/capacity.md');
    }
    return ++this.#lastId;
  }

  /** Returns the headers with ids from `firstId` to before `endId`. Parents precede their children. */
  loadHeaders(firstId: number, endId: number): StoredHeader[] {
    const rows = translatingCorruption(this.file, () => this.#statements.links.all(firstId, endId));
    return rows.map(([id, height, hex]) => {
      const header = Buffer.from(hex, 'hex');
      const [time, bits] = [header.readUInt32LE(68), header.readUInt32LE(72)];
      return { id, height, hash: hash256(header), previousHash: hashFromBytes(header, 4), time, bits };
    });
  }

  /** Returns the header that was stored first, or undefined if there are no blocks. */
  loadGenesis(): StoredHeader | undefined {
    const id = translatingCorruption(this.file, () => this.#statements.firstId.get()) ?? 0;
    return this.loadHeaders(id, id + 1)[0];
  }

  /** Searches the ids from before `endId` down to `firstId` for a block. It uses no index, so a distant block is slow. */
  findId(hash: Hash, height: number, firstId: number, endId: number): number | undefined {
    return translatingCorruption(this.file, () => {
      for (const [id, header] of this.#statements.atHeight.iterate(firstId, endId, height)) {
        if (hash256(header) === hash) return id;
      }
      return undefined;
    });
  }

  /** Returns the tip of the active chain, or undefined if the database is empty. */
  loadTip(): StoredTip | undefined {
    const row = translatingCorruption(this.file, () => this.#statements.tip.get());
    return row && { id: row.block_id, hash: hashFromBytes(row.hash) };
  }

  saveTip({ id, hash }: BlockNode): void {
    this.#statements.saveTip.run(id, hashToBytes(hash));
  }

  /** @param receivedMs the block's arrival time, in milliseconds since the epoch. */
  saveBlock(block: Block, node: BlockNode, receivedMs: number): void {
    const { bytes, transactions } = block;
    const { id, height } = node;
    const body = bytes.subarray(HEADER_BYTES);
    this.#statements.insertBlock.run(id, height, receivedMs, crc32(body), bytes.subarray(0, HEADER_BYTES), body);
    this.#saved.push({ block, node, receivedMs });
    this.#index.add(id, transactions);
    this.#checked.set(id, true);
  }

  /**
   * Overwrites a corrupt block with the correct bytes.
   * @throws DatabaseDamagedError if its row is missing or cannot be written because of corruption.
   */
  repairBlock({ hash, bytes, transactions }: Block, { id }: BlockNode): void {
    const body = bytes.subarray(HEADER_BYTES);
    this.#bodies.delete(id);
    const { changes } = this.#statements.repairBlock.run(crc32(body), bytes.subarray(0, HEADER_BYTES), body, id);
    if (changes === 0) throw new DatabaseDamagedError(this.file, `the row of block ${hash} is missing`);
    this.#index.repaired(id, transactions);
  }

  /**
   * Returns the candidate locations of these entries. Only 48 bits of each id are compared, so the caller must compare
   * the full id.
   */
  findLocations(ids: readonly Hash[]): ReadonlyMap<Hash, readonly EntryLocation[]> {
    return translatingCorruption(this.file, () => this.#index.find(ids));
  }

  /** Like findLocations(), but in steps, for the entries of a block that is about to be stored. */
  lookAhead({ transactions }: Block): LookAhead {
    return this.#index.lookAhead(transactions);
  }

  /** Whether enough entry index rows are buffered that the caller should write some with indexStep(). */
  get isIndexBehind(): boolean {
    return this.#index.isBehind;
  }

  /** Makes `isIndexBehind` true until the currently buffered rows are written, however few they are. */
  expediteIndex(): void {
    this.#index.expedite();
  }

  /**
   * Writes a bounded number of buffered index rows.
   * @throws the same errors as transact().
   */
  indexStep(): void {
    this.#index.writeStep((write) => this.transact(write, 'soon'));
  }

  /**
   * Writes buffered index rows until at most `maxWaiting` remain.
   * @throws the same errors as transact().
   */
  finishIndex(maxWaiting = 0): void {
    while (this.#index.waiting > maxWaiting) this.indexStep();
  }

  /** The block id up to which the on-disk entry index is complete. */
  get indexedTo(): number {
    return translatingCorruption(this.file, () => this.#index.loadIndexed());
  }

  /**
   * Rebuilds the entry index rows that were still unwritten when the node last stopped. Reads one block per step.
   * @param nodeById resolves block ids.
   */
  *restoreIndex(nodeById: (id: number) => BlockNode | undefined): Generator<{ done: number; total: number }> {
    const indexed = this.indexedTo;
    for (let id = indexed + 1; id <= this.#lastId; id++) {
      const node = nodeById(id);
      if (node !== undefined) this.#index.restore(id, this.#readable(node)?.transactions);
      this.finishIndex(MAX_INDEX_ROWS);
      yield { done: id - indexed, total: this.#lastId - indexed };
    }
  }

  /**
   * Reads the transaction at `offset` in the block's body.
   * @throws BlockDamagedError
   */
  loadTransaction(node: BlockNode, offset: number): Transaction {
    const body = this.#loadBody(node);
    return this.#translatingErrors(node, () =>
      readTransaction(new ByteReader(body.subarray(offset), 'bad-txn-encoding')),
    );
  }

  /**
   * Up to `length` bytes of a body, without any check of their integrity.
   * @throws BlockDamagedError
   */
  loadUncheckedBytes(node: BlockNode, offset: number, length: number): Buffer {
    const cached = this.#bodies.get(node.id)?.subarray(offset, offset + length);
    const bytes =
      cached ?? this.#translatingErrors(node, () => this.#statements.bodyPart.get(offset + 1, length, node.id));
    if (bytes === undefined) throw new BlockDamagedError(node, this.file, 'it is missing');
    return bytes ?? Buffer.alloc(0);
  }

  /** Returns the block's arrival time, in milliseconds since the epoch. */
  loadReceivedMs({ id, hash }: BlockNode): number | undefined {
    return this.recent.get(hash)?.receivedMs ?? this.#statements.receivedMs.get(id);
  }

  /**
   * Returns the size of the block's body if it is cached, otherwise 0. loadTransaction() needs no disk read for a
   * cached body.
   */
  cachedBytes({ id }: BlockNode): number {
    return this.#bodies.peek(id)?.length ?? 0;
  }

  /**
   * Returns the header and body.
   * @throws BlockDamagedError if they differ from what was stored.
   */
  loadBlockBytes(node: BlockNode): Buffer {
    const [bytes, bodyCrc] = this.#translatingErrors(node, () => this.#statements.block.get(node.id)) ?? [];
    this.#checkHeader(node, bytes?.subarray(0, HEADER_BYTES));
    if (crc32(bytes!.subarray(HEADER_BYTES)) !== bodyCrc) {
      throw new BlockDamagedError(node, this.file, 'its body has the wrong CRC-32');
    }
    if (!this.isChecked(node)) {
      this.#translatingErrors(node, () => checkBody(bytes!));
      this.#checked.set(node.id, true);
    }
    return bytes!;
  }

  /** Like loadBlockBytes(), but a recent block comes from memory. */
  loadCachedBlockBytes(node: BlockNode): Buffer {
    return this.recent.get(node.hash)?.bytes ?? this.loadBlockBytes(node);
  }

  /**
   * Reports whether the body has been checked against its Merkle root recently. If not, the next read is
   * slower, because it hashes all entries to make that check. The stored CRC-32 alone is not enough, because it is
   * easily forged.
   */
  isChecked({ id }: BlockNode): boolean {
    return this.#checked.has(id);
  }

  /**
   * Decodes the block's transactions lazily.
   * @throws BlockDamagedError
   */
  *loadTransactions(node: BlockNode): Generator<Transaction, undefined> {
    const block = this.#translatingErrors(node, () => openBlock(this.loadBlockBytes(node)));
    const rest = block.transactions[Symbol.iterator]();
    for (;;) {
      const next = this.#translatingErrors(node, () => rest.next());
      if (next.done === true) return;
      yield next.value;
    }
  }

  #readable(node: BlockNode): Block | undefined {
    return unlessDamaged(() => this.#translatingErrors(node, () => decodeBlock(this.loadBlockBytes(node))));
  }

  #loadBody(node: BlockNode): Buffer {
    const known = this.#bodies.get(node.id);
    if (known !== undefined) return known;
    const body = this.loadCachedBlockBytes(node).subarray(HEADER_BYTES);
    this.#bodies.set(node.id, body);
    return body;
  }

  /**
   * Returns the 80-byte headers. Blocks with consecutive ids are read in one query.
   * @throws BlockDamagedError
   */
  loadHeaderBytes(nodes: readonly BlockNode[]): Buffer[] {
    const headers: Buffer[] = [];
    for (let start = 0; start < nodes.length;) {
      let end = start + 1;
      while (end < nodes.length && nodes[end]!.id === nodes[end - 1]!.id + 1) end++;
      headers.push(...this.#loadHeaderRun(nodes.slice(start, end)));
      start = end;
    }
    return headers;
  }

  /** Like loadHeaderBytes, but returns undefined on any failure, which that method can then attribute to a block. */
  loadIntactHeaders(blocks: readonly Pick<BlockNode, 'id' | 'hash'>[]): Buffer[] | undefined {
    const headers: Buffer[] = [];
    try {
      for (let [start, end] = [0, 1]; start < blocks.length; start = end++) {
        while (blocks[end]?.id === blocks[end - 1]!.id + 1) end++;
        headers.push(...this.#statements.headers.all(blocks[start]!.id, blocks[end - 1]!.id));
      }
      return blocks.every(({ hash }, at) => hash256(headers[at]!) === hash) ? headers : undefined;
    } catch {
      return undefined;
    }
  }

  #loadHeaderRun(nodes: readonly BlockNode[]): Buffer[] {
    const first = nodes[0]!;
    try {
      const headers = this.#translatingErrors(first, () => this.#statements.headers.all(first.id, nodes.at(-1)!.id));
      for (const [index, node] of nodes.entries()) this.#checkHeader(node, headers[index]);
      return headers;
    } catch (error) {
      if (nodes.length === 1 || !(error instanceof BlockDamagedError)) throw error;
      // Bisect the range to find out which block is corrupt.
      const half = nodes.length >> 1;
      return [nodes.slice(0, half), nodes.slice(half)].flatMap((part) => this.#loadHeaderRun(part));
    }
  }

  #checkHeader(node: BlockNode, header: Buffer | undefined): void {
    if (header === undefined) throw new BlockDamagedError(node, this.file, 'it is missing');
    if (hash256(header) !== node.hash) throw new BlockDamagedError(node, this.file, 'its header has the wrong hash');
  }

  /**
   * Converts SQLite corruption errors and decoding errors to BlockDamagedError. The block was valid when it was stored,
   * so a decoding error means local corruption and not that a peer sent an invalid block.
   */
  #translatingErrors<T>(node: BlockNode, read: () => T): T {
    try {
      return translatingCorruption(this.file, read);
    } catch (cause) {
      if (cause instanceof RuleError) throw new BlockDamagedError(node, this.file, cause.message, { cause });
      if (cause instanceof DatabaseDamagedError) throw new BlockDamagedError(node, this.file, cause.what, { cause });
      throw cause;
    }
  }
}

function prepareStatements(database: Database) {
  return {
    // The header is in hex, because strings are much cheaper to create here than Buffers.
    links: database
      .prepare<[number, number], [number, number, string]>(
        'SELECT id, height, hex(header) FROM blocks WHERE id >= ? AND id < ? ORDER BY id',
      )
      .raw(),
    atHeight: database
      .prepare<[number, number, number], [number, Buffer]>(
        'SELECT id, header FROM blocks WHERE id >= ? AND id < ? AND height = ? ORDER BY id DESC',
      )
      .raw(),
    firstId: database.prepare<[], number | null>('SELECT min(id) FROM blocks').pluck(),
    lastId: database.prepare<[], number | null>('SELECT max(id) FROM blocks').pluck(),
    tip: database.prepare<[], { block_id: number; hash: Buffer }>('SELECT block_id, hash FROM chain_tip'),
    saveTip: database.prepare<[number, Buffer]>('REPLACE INTO chain_tip (one, block_id, hash) VALUES (1, ?, ?)'),
    insertBlock: database.prepare<[number, number, number, number, Buffer, Buffer]>(
      'INSERT INTO blocks (id, height, received_ms, body_crc, header, body) VALUES (?, ?, ?, ?, ?, ?)',
    ),
    repairBlock: database.prepare<[number, Buffer, Buffer, number]>(
      'UPDATE blocks SET body_crc = ?, header = ?, body = ? WHERE id = ?',
    ),
    receivedMs: database.prepare<[number], number>('SELECT received_ms FROM blocks WHERE id = ?').pluck(),
    block: database
      .prepare<[number], [Buffer, number]>('SELECT CAST(header || body AS BLOB), body_crc FROM blocks WHERE id = ?')
      .raw(),
    bodyPart: database
      .prepare<[number, number, number], Buffer | null>('SELECT substr(body, ?, ?) FROM blocks WHERE id = ?')
      .pluck(),
    headers: database
      .prepare<[number, number], Buffer>('SELECT header FROM blocks WHERE id BETWEEN ? AND ? ORDER BY id')
      .pluck(),
  };
}
