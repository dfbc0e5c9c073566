import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { Transaction } from '../../../../consensus/transaction.js';
import type { ChainStore } from '../store/chain.store.js';
import type { RecentBlock } from '../store/recent-blocks.js';
import type { ChainState } from '../tree/chain-state.js';
import type { DamagedBlocks } from '../upkeep/damaged-blocks.js';

/**
 * Reads stored blocks. A read that meets a corrupt block throws BlockDamagedError. The block is then reported, and
 * fetched again from a peer.
 */
export class BlockReader {
  constructor(
    private readonly store: ChainStore,
    private readonly state: ChainState,
    private readonly damaged: DamagedBlocks,
  ) {}

  /** Reads the disk. Use this to serve a block, so that a corrupt copy is found and repaired. */
  bytesOf(hash: Hash): Buffer | undefined {
    const node = this.state.node(hash);
    return node && this.damaged.guarded(node, () => this.store.loadBlockBytes(node));
  }

  /** A new block comes from memory, so the caller must not change the bytes. Use this to follow the chain. */
  cachedBytesOf(hash: Hash): Buffer | undefined {
    const node = this.state.node(hash);
    return node && this.damaged.guarded(node, () => this.store.loadCachedBlockBytes(node));
  }

  /** Returns what is kept in memory about a new block, or undefined for an older one. */
  recent(hash: Hash): RecentBlock | undefined {
    return this.store.recent.get(hash);
  }

  /** Up to `length` bytes of a body. This skips the checks of the whole block, so the caller must verify the bytes. */
  uncheckedBytesOf(node: BlockNode, offset: number, length: number): Buffer {
    return this.damaged.guarded(node, () => this.store.loadUncheckedBytes(node, offset, length));
  }

  /** Decodes the block's transactions lazily, because decoding a full block takes tens of milliseconds. */
  *transactionsOf(node: BlockNode): Iterator<Transaction> {
    const rest = this.damaged.guarded(node, () => this.store.loadTransactions(node));
    for (;;) {
      const next = this.damaged.guarded(node, () => rest.next());
      if (next.done === true) return;
      yield next.value;
    }
  }

  /** Returns the 80-byte headers, even of blocks whose bodies are corrupt. */
  headersOf(nodes: readonly BlockNode[]): Buffer[] {
    return this.damaged.recording(() => this.store.loadHeaderBytes(nodes));
  }

  /** Returns up to `limit` headers of the active chain, from `fromHeight` up. */
  activeHeaders(fromHeight: number, limit: number): Buffer[] {
    // Only a full garbage collection frees nodes, so a caller that pages through the chain should not create them.
    const places = this.state.placesFrom(fromHeight, limit);
    return this.store.loadIntactHeaders(places) ?? this.headersOf(places.map(({ id }) => this.state.nodeById(id)!));
  }

  /** Runs `read` in one read transaction, for callers that read many blocks. See ReadTogether. */
  readTogether<T>(read: () => T): T {
    return this.store.readTogether(read);
  }

  /** When a stored block arrived here, in milliseconds since the epoch. */
  receivedMs(node: BlockNode): number | undefined {
    return this.store.loadReceivedMs(node);
  }

  /** The highest id that a block has been given. */
  get lastId(): number {
    return this.store.lastId;
  }

  /** See ChainStore.syncedId. */
  get syncedId(): number {
    return this.store.syncedId;
  }

  /** Returns the fraction of stored blocks that are side blocks, counting only the newest `heights` heights. */
  staleShare(heights: number): number {
    const { height } = this.state.tip;
    const active = Math.min(heights, height);
    let stale = 0;
    this.readTogether(() => {
      for (let back = 0; back < active; back++) stale += this.state.pages.idsAt(height - back).length - 1;
    });
    return stale / Math.max(1, active + stale);
  }
}
