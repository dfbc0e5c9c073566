import { BoundedMap } from '../../../base/common/bounded-map.js';
import type { Turns } from '../../../base/common/turns.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import { DatabaseDamagedError } from '../../../base/storage/storage-errors.js';
import { BlockDamagedError } from '../store/block-damaged-error.js';
import { type ChainStore } from '../store/chain.store.js';
import type { ChainState } from '../tree/chain-state.js';

export interface FoundTransaction {
  readonly node: BlockNode;
  readonly transaction: Transaction;
}

/** The result of a lookup, which may have stopped before the end of the requested ids. */
export interface LookedUp {
  /** Number of ids that were looked up, counted from the start of the list. */
  readonly count: number;
  readonly found: Set<Hash>;
}

const MAX_CACHED_ENTRIES = 20_000;
/** Number of ids per batch in an incremental lookup. */
const LOOKUP_IDS = 100;
/** Budget of block bytes that one lookup may read from disk. Reading 1 MiB takes about 5 ms on a busy machine. */
const LOOKUP_BYTES = 6 * 1024 * 1024;
/** Fixed cost of finding and reading a block of any size, expressed in bytes of the lookup budget. */
const READ_BYTES = 64 * 1024;
/** Maximum factor by which the first read of a block is slower than later reads. See ChainStore.isChecked(). */
const FIRST_READ = 6;

export interface BlockReaderEvents {
  /** Called once for each block found to be corrupt, and once more if the block cannot be repaired. */
  damaged(error: BlockDamagedError): void;
  repaired(node: BlockNode): void;
}

/**
 * Reads stored blocks by hash and entries by id. A corrupt block is never returned: every read of that block throws
 * BlockDamagedError until it is repaired.
 */
export class BlockReader {
  /**
   * Maps recently requested entry ids to the id of their block. It needs no invalidation, because stored blocks never
   * change.
   */
  readonly #blockIdOfEntry = new BoundedMap<Hash, number>(MAX_CACHED_ENTRIES);
  readonly #damaged = new Map<BlockNode, BlockDamagedError>();

  constructor(
    private readonly store: ChainStore,
    private readonly state: ChainState,
    private readonly events: BlockReaderEvents,
  ) {}

  get damagedBlocks(): ReadonlyMap<BlockNode, BlockDamagedError> {
    return this.#damaged;
  }

  /** @throws BlockDamagedError */
  blockBytes(hash: Hash): Buffer | undefined {
    return this.#read(hash, (node) => this.store.loadBlockBytes(node));
  }

  /** @throws BlockDamagedError */
  cachedBlockBytes(hash: Hash): Buffer | undefined {
    return this.#read(hash, (node) => this.store.loadCachedBlockBytes(node));
  }

  /**
   * See ChainService.getUncheckedBytes.
   * @throws BlockDamagedError
   */
  uncheckedBytes(node: BlockNode, offset: number, length: number): Buffer {
    return this.#guarded(node, () => this.store.loadUncheckedBytes(node, offset, length));
  }

  /**
   * Returns the 80-byte headers, even of blocks whose bodies are corrupt.
   * @throws BlockDamagedError
   */
  headers(nodes: readonly BlockNode[]): Buffer[] {
    return this.#recordingCorruption(() => this.store.loadHeaderBytes(nodes));
  }

  /**
   * Decodes the block's transactions lazily, because decoding a full block takes tens of milliseconds.
   * @throws BlockDamagedError
   */
  *transactions(node: BlockNode): Generator<Transaction, undefined> {
    const rest = this.#guarded(node, () => this.store.loadTransactions(node));
    for (;;) {
      const next = this.#guarded(node, () => rest.next());
      if (next.done === true) return;
      yield next.value;
    }
  }

  /**
   * Finds the entry with this id. Only blocks for which `isWanted` returns true are searched, and the first match is
   * returned.
   * @param nodes resolves block ids. Pass a Draft if some blocks are not in the tree yet.
   * @param locations the entry's candidate locations, if the caller already has them.
   * @throws BlockDamagedError
   */
  findEntry(
    id: Hash,
    isWanted: (node: BlockNode) => boolean,
    nodes: Pick<ChainState, 'nodeById'> = this.state,
    locations = this.store.findLocations([id]).get(id) ?? [],
  ): FoundTransaction | undefined {
    for (const { blockId, offset } of locations) {
      const node = nodes.nodeById(blockId);
      if (node === undefined || !isWanted(node)) continue;
      const transaction = this.#guarded(node, () => this.store.loadTransaction(node, offset));
      // The index stores only 48 bits of the id, so compare the full id.
      if (transaction.id === id) return { node, transaction };
    }
    return undefined;
  }

  /**
   * Reports whether a block that `isWanted` accepts contains the entry. A positive result is cached.
   * @throws BlockDamagedError
   */
  hasEntry(id: Hash, isWanted: (node: BlockNode) => boolean): boolean {
    if (this.#isCachedInWantedBlock(id, isWanted)) return true;
    const found = this.findEntry(id, isWanted);
    if (found !== undefined) this.#blockIdOfEntry.set(id, found.node.id);
    return found !== undefined;
  }

  /**
   * Like hasEntry(), for several ids. After reading `maxBytes` from disk, stops at the first id that needs another
   * read. The default budget suits one event-loop iteration. The first id is always looked up.
   * @throws BlockDamagedError
   */
  lookUp(ids: readonly Hash[], isWanted: (node: BlockNode) => boolean, maxBytes = LOOKUP_BYTES): LookedUp {
    const found = new Set<Hash>();
    let read = 0;
    for (const id of ids) if (this.#isCachedInWantedBlock(id, isWanted)) found.add(id);
    const locations = this.store.findLocations(ids.filter((id) => !found.has(id)));
    const unread = Map.groupBy(
      [...locations].flatMap(([id, all]) => all.map((location) => ({ id, ...location }))),
      ({ blockId }) => blockId,
    );
    for (const [count, id] of ids.entries()) {
      for (const { blockId } of found.has(id) ? [] : (locations.get(id) ?? [])) {
        const node = this.state.nodeById(blockId);
        const candidates = unread.get(blockId);
        if (node === undefined || candidates === undefined || !isWanted(node)) continue;
        const isRead = this.store.cachedBytes(node) === 0;
        const weight = this.store.isChecked(node) ? 1 : FIRST_READ;
        if (isRead && count > 0 && read >= maxBytes) return { count, found };
        // Check now every requested id that the index locates in this block. Consecutive ids may alternate between many
        // blocks, so checking one id at a time would read the same blocks repeatedly.
        for (const candidate of candidates) {
          const transaction = this.#guarded(node, () => this.store.loadTransaction(node, candidate.offset));
          if (transaction.id !== candidate.id) continue;
          this.#blockIdOfEntry.set(candidate.id, node.id);
          found.add(candidate.id);
        }
        unread.delete(blockId);
        if (isRead) read += READ_BYTES + weight * this.store.cachedBytes(node);
        if (found.has(id)) break;
      }
    }
    return { count: ids.length, found };
  }

  /**
   * Runs lookUp() for all ids, spread over as many event-loop iterations as needed. The first batch runs immediately.
   * @throws the abort reason if the AbortSignal `caller` is aborted.
   */
  async lookUpIncrementally(
    ids: readonly Hash[],
    isWanted: (node: BlockNode) => boolean,
    turns: Turns,
    caller?: AbortSignal,
  ): Promise<Set<Hash>> {
    const all = new Set<Hash>();
    for (let start = 0; start < ids.length;) {
      if (start > 0) await turns.next(caller);
      const { count, found } = this.lookUp(ids.slice(start, start + LOOKUP_IDS), isWanted);
      for (const id of found) all.add(id);
      start += count;
    }
    return all;
  }

  /** Overwrites a corrupt stored block with `block`, if possible. */
  repair(block: Block): void {
    const node = this.state.node(block.hash);
    if (node === undefined || this.#damaged.get(node)?.isRepairable !== true) return;
    try {
      this.store.transact(() => this.store.repairBlock(block, node));
    } catch (cause) {
      if (!(cause instanceof DatabaseDamagedError)) throw cause;
      this.#recordCorruption(new BlockDamagedError(node, this.store.file, cause.what, { cause, isRepairable: false }));
      return;
    }
    this.#damaged.delete(node);
    this.events.repaired(node);
  }

  /** Reports whether the entry is known, from the cache alone, to be in a block for which `isWanted` returns true. */
  #isCachedInWantedBlock(id: Hash, isWanted: (node: BlockNode) => boolean): boolean {
    const blockId = this.#blockIdOfEntry.get(id);
    return blockId !== undefined && isWanted(this.state.nodeById(blockId)!);
  }

  #read<T>(hash: Hash, load: (node: BlockNode) => T): T | undefined {
    const node = this.state.node(hash);
    return node && this.#guarded(node, () => load(node));
  }

  #guarded<T>(node: BlockNode, load: () => T): T {
    const known = this.#damaged.get(node);
    if (known !== undefined) throw known;
    return this.#recordingCorruption(load);
  }

  #recordingCorruption<T>(load: () => T): T {
    try {
      return load();
    } catch (error) {
      if (error instanceof BlockDamagedError && !this.#damaged.has(error.node)) this.#recordCorruption(error);
      throw error;
    }
  }

  #recordCorruption(error: BlockDamagedError): void {
    this.#damaged.set(error.node, error);
    this.events.damaged(error);
  }
}
