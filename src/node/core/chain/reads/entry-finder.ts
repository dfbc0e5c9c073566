import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Turns } from '../../../base/common/time/turns.js';
import type { Block } from '../../../../consensus/block.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Steps } from '../../../../consensus/steps.js';
import { isPoolable, type Transaction } from '../../../../consensus/transaction.js';
import type { Draft } from '../draft.js';
import type { ChainStore } from '../store/chain.store.js';
import type { LookAhead } from '../store/entry-index.store.js';
import type { EntryLocation } from '../store/entry-rows.js';
import type { ChainState } from '../tree/chain-state.js';
import type { DamagedBlocks } from '../upkeep/damaged-blocks.js';
import { Ancestry } from './ancestry.js';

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
/** Above this many transactions, looking up a block's entries and storing the block takes tens of milliseconds. */
const BIG_BLOCK_TRANSACTIONS = 1_000;
/**
 * Cost of one step of looking up a block's entries in the entry index (see Steps). The cost is high because, in a large
 * index, each entry is on a different database page.
 */
const LOOK_UP_COST = 4_000;

/**
 * Finds entries and payments in stored blocks by id. Coinbases are not indexed, and can be found only through their
 * blocks. A lookup that meets a corrupt block throws BlockDamagedError.
 */
export class EntryFinder {
  /**
   * Maps recently requested entry ids to the id of their block. It needs no invalidation, because stored blocks never
   * change.
   */
  readonly #blockIdOfEntry = new BoundedMap<Hash, number>(MAX_CACHED_ENTRIES);
  readonly #lookAheads = new WeakMap<Block, LookAhead>();
  readonly #isActive = (node: BlockNode): boolean => this.state.isActive(node);

  constructor(
    private readonly store: ChainStore,
    private readonly state: ChainState,
    private readonly damaged: DamagedBlocks,
  ) {}

  /** Finds an entry and its block: on the active chain, or among all stored blocks that `isWanted` accepts. */
  find(id: Hash, isWanted = this.#isActive): FoundTransaction | undefined {
    return this.#findAt(id, this.store.findLocations([id]).get(id) ?? [], isWanted, this.state);
  }

  /** Returns the active block that contains the entry. An entry of a new block is neither read nor hashed. */
  blockOf(id: Hash): BlockNode | undefined {
    return this.store.recent.findEntry(id, this.#isActive) ?? this.find(id)?.node;
  }

  /** Returns those of `ids` whose entries are on the active chain. */
  confirmedAmong(ids: readonly Hash[]): Set<Hash> {
    return this.lookUp(ids, Number.POSITIVE_INFINITY).found;
  }

  /**
   * A part of confirmedAmong(), because each id may require reading a different 1 MiB block. After reading `maxBytes`
   * from disk, stops at the first id that needs another read. The default budget suits one event-loop iteration. The
   * first id is always looked up.
   */
  lookUp(ids: readonly Hash[], maxBytes = LOOKUP_BYTES): LookedUp {
    const found = new Set<Hash>();
    let read = 0;
    for (const id of ids) if (this.#isCachedInActiveBlock(id)) found.add(id);
    const locations = this.store.findLocations(ids.filter((id) => !found.has(id)));
    const unread = Map.groupBy(
      [...locations].flatMap(([id, all]) => all.map((location) => ({ id, ...location }))),
      ({ blockId }) => blockId,
    );
    for (const [count, id] of ids.entries()) {
      for (const { blockId } of found.has(id) ? [] : (locations.get(id) ?? [])) {
        const node = this.state.nodeById(blockId);
        const candidates = unread.get(blockId);
        if (node === undefined || candidates === undefined || !this.#isActive(node)) continue;
        const isRead = this.store.cachedBytes(node) === 0;
        const weight = this.store.isChecked(node) ? 1 : FIRST_READ;
        if (isRead && count > 0 && read >= maxBytes) return { count, found };
        // Check now every requested id that the index locates in this block. Consecutive ids may alternate between many
        // blocks, so checking one id at a time would read the same blocks repeatedly.
        for (const candidate of candidates) {
          const transaction = this.damaged.guarded(node, () => this.store.loadTransaction(node, candidate.offset));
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
  async lookUpIncrementally(ids: readonly Hash[], turns: Turns, caller?: AbortSignal): Promise<Set<Hash>> {
    const all = new Set<Hash>();
    for (let start = 0; start < ids.length;) {
      if (start > 0) await turns.next(caller);
      const { count, found } = this.lookUp(ids.slice(start, start + LOOKUP_IDS));
      for (const id of found) all.add(id);
      start += count;
    }
    return all;
  }

  /** Looks up the entries of a big block in steps before it is stored, so that repeatedOnBranch() is quick. */
  *lookAhead(block: Block): Steps<void> {
    if (block.transactions.length <= BIG_BLOCK_TRANSACTIONS) return;
    const ahead = this.store.lookAhead(block);
    this.#lookAheads.set(block, ahead);
    while (!ahead.isDone) {
      yield LOOK_UP_COST;
      ahead.step();
    }
    // Account in advance for the caller's cost of storing the block.
    yield block.transactions.length;
  }

  /** Returns a test of whether an entry of `block` is already on the branch that ends at `parent`. */
  repeatedOnBranch(block: Block, parent: BlockNode, draft: Draft): (id: Hash) => boolean {
    const ahead = this.#lookAheads.get(block);
    const locations = ahead?.isDone
      ? ahead.locations
      : this.store.findLocations(block.transactions.filter(isPoolable).map(({ id }) => id));
    if (locations.size === 0) return () => false;
    const ancestry = new Ancestry(this.state, parent);
    return (id) => this.#findAt(id, locations.get(id) ?? [], (node) => ancestry.includes(node), draft) !== undefined;
  }

  #findAt(
    id: Hash,
    locations: readonly EntryLocation[],
    isWanted: (node: BlockNode) => boolean,
    nodes: ChainState | Draft,
  ): FoundTransaction | undefined {
    for (const { blockId, offset } of locations) {
      const node = nodes.nodeById(blockId);
      if (node === undefined || !isWanted(node)) continue;
      const transaction = this.damaged.guarded(node, () => this.store.loadTransaction(node, offset));
      // The index stores only 48 bits of the id, so compare the full id.
      if (transaction.id === id) return { node, transaction };
    }
    return undefined;
  }

  #isCachedInActiveBlock(id: Hash): boolean {
    const blockId = this.#blockIdOfEntry.get(id);
    return blockId !== undefined && this.#isActive(this.state.nodeById(blockId)!);
  }
}
