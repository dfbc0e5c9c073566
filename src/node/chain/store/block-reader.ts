import { BoundedMap } from '../../common/bounded-map.js';
import type { Turns } from '../../common/turns.js';
import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import type { Transaction } from '../../../consensus/transaction.js';
import { DatabaseDamagedError } from '../../storage/storage-errors.js';
import { BlockDamagedError } from './block-damaged-error.js';
import { type ChainStore } from './chain.store.js';
import type { ChainState } from '../chain-state.js';

/** A stored transaction, and the block that holds it. */
export interface FoundTransaction {
  readonly node: BlockNode;
  readonly transaction: Transaction;
}

/** What became of some of the ids that were asked for. */
export interface LookedUp {
  /** How many of them were looked up, from the first on. */
  readonly count: number;
  readonly found: Set<Hash>;
}

const MAX_HOLDERS = 20_000;
/** Ids that are looked up at once where many are asked for. */
const LOOKUP_IDS = 100;
/** Bytes of blocks that one look-up reads from disk: 1 MiB takes about 5 ms on a busy machine. */
const LOOKUP_BYTES = 6 * 1024 * 1024;
/** What finding and reading even the smallest block costs, in bytes that take as long. */
const READ_BYTES = 64 * 1024;
/** How much longer the first read of a block takes, at most: see ChainStore.isChecked. */
const FIRST_READ = 6;

export interface BlockReaderEvents {
  /** A block was found damaged; told once for each, and once more if it turns out that it cannot be mended. */
  damaged(error: BlockDamagedError): void;
  mended(node: BlockNode): void;
}

/**
 * Reads stored blocks by their hashes, and entries by their ids. A block whose bytes changed on disk is never handed out:
 * each attempt throws BlockDamagedError until the right bytes are put in its place.
 */
export class BlockReader {
  /** The id of the block that holds an entry, of those asked for lately: a stored block never changes. */
  readonly #holders = new BoundedMap<Hash, number>(MAX_HOLDERS);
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

  /** See ChainService.getUncheckedBytes. @throws BlockDamagedError */
  uncheckedBytes(node: BlockNode, offset: number, length: number): Buffer {
    return this.#guarded(node, () => this.store.loadUncheckedBytes(node, offset, length));
  }

  /** Headers, 80 bytes each, also of blocks whose bodies are damaged. @throws BlockDamagedError */
  headers(nodes: readonly BlockNode[]): Buffer[] {
    return this.#noting(() => this.store.loadHeaderBytes(nodes));
  }

  /** Decodes them as the caller takes them: a full block takes tens of milliseconds. @throws BlockDamagedError */
  *transactions(node: BlockNode): Generator<Transaction, undefined> {
    const rest = this.#guarded(node, () => this.store.loadTransactions(node));
    for (;;) {
      const next = this.#guarded(node, () => rest.next());
      if (next.done === true) return;
      yield next.value;
    }
  }

  /**
   * The entry with this id in the first block for which `isWanted` holds.
   * @param nodes finds blocks by their ids, where some are not in memory yet.
   * @param places where it may be, where that is known already.
   * @throws BlockDamagedError
   */
  findEntry(
    id: Hash,
    isWanted: (node: BlockNode) => boolean,
    nodes: Pick<ChainState, 'nodeById'> = this.state,
    places = this.store.findPlaces([id]).get(id) ?? [],
  ): FoundTransaction | undefined {
    for (const { blockId, offset } of places) {
      const node = nodes.nodeById(blockId);
      if (node === undefined || !isWanted(node)) continue;
      const transaction = this.#guarded(node, () => this.store.loadTransaction(node, offset));
      // The index knows 48 bits of the id.
      if (transaction.id === id) return { node, transaction };
    }
    return undefined;
  }

  /** Is there a block with this entry for which `isWanted` holds? Does not read it again soon. @throws BlockDamagedError */
  hasEntry(id: Hash, isWanted: (node: BlockNode) => boolean): boolean {
    if (this.#isHeld(id, isWanted)) return true;
    const found = this.findEntry(id, isWanted);
    if (found !== undefined) this.#holders.set(id, found.node.id);
    return found !== undefined;
  }

  /**
   * As hasEntry for several ids. Ends before the id for which it would read on after `mostBytes` from disk, by default as
   * many as one turn of the event loop should read; looks up the first in any case.
   * @throws BlockDamagedError
   */
  lookUp(ids: readonly Hash[], isWanted: (node: BlockNode) => boolean, mostBytes = LOOKUP_BYTES): LookedUp {
    const found = new Set<Hash>();
    let read = 0;
    for (const id of ids) if (this.#isHeld(id, isWanted)) found.add(id);
    const places = this.store.findPlaces(ids.filter((id) => !found.has(id)));
    const unread = Map.groupBy(
      [...places].flatMap(([id, all]) => all.map((place) => ({ id, ...place }))),
      ({ blockId }) => blockId,
    );
    for (const [count, id] of ids.entries()) {
      for (const { blockId } of found.has(id) ? [] : (places.get(id) ?? [])) {
        const node = this.state.nodeById(blockId);
        const candidates = unread.get(blockId);
        if (node === undefined || candidates === undefined || !isWanted(node)) continue;
        const isRead = this.store.bytesAtHand(node) === 0;
        const weight = this.store.isChecked(node) ? 1 : FIRST_READ;
        if (isRead && count > 0 && read >= mostBytes) return { count, found };
        // All that may be in this block: neighbours can stand in many blocks, and each would be read again for each.
        for (const candidate of candidates) {
          const transaction = this.#guarded(node, () => this.store.loadTransaction(node, candidate.offset));
          if (transaction.id !== candidate.id) continue;
          this.#holders.set(candidate.id, node.id);
          found.add(candidate.id);
        }
        unread.delete(blockId);
        if (isRead) read += READ_BYTES + weight * this.store.bytesAtHand(node);
        if (found.has(id)) break;
      }
    }
    return { count: ids.length, found };
  }

  /**
   * As lookUp for all of the ids, in as many turns of the event loop as it should take; the first begins at once.
   * @throws the reason of `caller` once that is aborted.
   */
  async lookUpInTurns(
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

  /** Puts a block in the place of one that is damaged, if that is possible. */
  mend(block: Block): void {
    const node = this.state.node(block.hash);
    if (node === undefined || this.#damaged.get(node)?.isMendable !== true) return;
    try {
      this.store.transact(() => this.store.mendBlock(block, node));
    } catch (cause) {
      if (!(cause instanceof DatabaseDamagedError)) throw cause;
      this.#note(new BlockDamagedError(node, this.store.file, cause.what, { cause, isMendable: false }));
      return;
    }
    this.#damaged.delete(node);
    this.events.mended(node);
  }

  /** Is it known without a look at the disk that a wanted block holds the entry? */
  #isHeld(id: Hash, isWanted: (node: BlockNode) => boolean): boolean {
    const holder = this.#holders.get(id);
    return holder !== undefined && isWanted(this.state.nodeById(holder)!);
  }

  #read<T>(hash: Hash, load: (node: BlockNode) => T): T | undefined {
    const node = this.state.node(hash);
    return node && this.#guarded(node, () => load(node));
  }

  #guarded<T>(node: BlockNode, load: () => T): T {
    const known = this.#damaged.get(node);
    if (known !== undefined) throw known;
    return this.#noting(load);
  }

  #noting<T>(load: () => T): T {
    try {
      return load();
    } catch (error) {
      if (error instanceof BlockDamagedError && !this.#damaged.has(error.node)) this.#note(error);
      throw error;
    }
  }

  #note(error: BlockDamagedError): void {
    this.#damaged.set(error.node, error);
    this.events.damaged(error);
  }
}
