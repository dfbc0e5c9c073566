import { MAX_BLOCK_TRANSACTIONS } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { ByteReader, type Hash } from '../../../consensus/codec.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { HEADER_BYTES } from '../../../consensus/header.js';
import type { Entry } from '../../../consensus/transaction.js';
import { BoundedMap } from '../../base/common/bounded-map.js';
import type { Clock } from '../../base/common/clock.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import { BlockDamagedError } from '../../core/chain/store/block-damaged-error.js';
import type { MempoolService } from '../../core/mempool/mempool.service.js';
import { MIN_BLOCK_BYTES } from './pace.js';

/** Number of uncertified blocks that are searched for entries. One peer cannot add this many at a time. */
const SEARCHED_BLOCKS = 64;
/** More than the size of any entry. */
const ENTRY_BYTES = MAX_DATA_BYTES + 1_024;

/** A block is `large` if an honest proposer may have had no room in it for the next entry. */
export type BlockLoad = 'empty' | 'small' | 'large';

/** The branch that ends at `block` must contain every entry that was already waiting at the monotonic `cutoffMs`. */
export interface OmissionCheck {
  readonly block: BlockNode;
  readonly cutoffMs: number;
}

interface BlockSize {
  readonly entries: number;
  readonly bytes: number;
}

interface Waiting {
  readonly id: Hash;
  /** Monotonic. */
  readonly sinceMs: number;
}

/** Tracks the entries that no certified block contains: those in the mempool, and those in uncertified blocks. */
export class WaitingEntries {
  readonly #sizes = new BoundedMap<Hash, BlockSize>(2 * SEARCHED_BLOCKS);
  /**
   * When entries were first seen waiting. The mempool forgets this when an uncertified block takes an entry, so a
   * proposer could otherwise restart an entry's wait with blocks that it never proposes.
   */
  readonly #sinceMs = new BoundedMap<Hash, number>(MAX_BLOCK_TRANSACTIONS);
  /** The entry that has waited longest. It may be in a block by now, which is checked only once it seems overdue. */
  #watched: Waiting | undefined;

  constructor(
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly clock: Clock,
  ) {}

  /** Reports whether entries wait for a block after `block`, which must be on the active chain. */
  existAfter(block: BlockNode): boolean {
    return this.mempool.size > 0 || this.mempool.isReconciling || this.#lastWithEntries(block) !== undefined;
  }

  /** @throws BlockDamagedError */
  loadOf(block: BlockNode): BlockLoad {
    const { entries, bytes } = this.#sizeOf(block);
    if (entries === 0) return 'empty';
    return bytes + ENTRY_BYTES < MIN_BLOCK_BYTES ? 'small' : 'large';
  }

  /** Returns the size of a block, or 0 if it is damaged. */
  bytesOf(block: BlockNode): number {
    try {
      return this.#sizeOf(block).bytes;
    } catch (error) {
      if (error instanceof BlockDamagedError) return 0;
      throw error;
    }
  }

  /** Call this after the mempool may have changed. */
  update(): void {
    const [first] = this.mempool.list(0, 1);
    if (first !== undefined) this.#note(first.id, this.mempool.pendingSinceMs);
  }

  /** Call this with the entries of a block that has left the active chain. */
  noteReturned(entries: readonly Entry[]): void {
    for (const { id } of entries) this.#note(id, this.clock.monotonicMs());
  }

  /** Returns an overdue entry that the branch lacks. Watched entries that it contains are replaced on the way. */
  findOmitted(check: OmissionCheck): Hash | undefined {
    const known = this.#testWatched(check);
    if (known !== undefined) return known;
    this.update();
    // A proposer can put an entry at the end of a long branch, and propose that branch slowly.
    const later = this.#lastWithEntries(check.block);
    const transactions = later && this.chain.transactionsOf(later);
    const [, first] = [transactions?.next(), transactions?.next()];
    if (first?.done === false) this.#note(first.value.id, this.clock.monotonicMs());
    return this.#testWatched(check);
  }

  #testWatched({ block, cutoffMs }: OmissionCheck): Hash | undefined {
    const { chain } = this;
    if (this.#watched === undefined || this.#watched.sinceMs > cutoffMs) return undefined;
    const found = chain.findStoredTransaction(this.#watched.id, (node) => chain.contains(block, node));
    if (found !== undefined) this.#watched = undefined;
    return this.#watched?.id;
  }

  /** Returns the highest block with entries among the active blocks that are higher than `block`. */
  #lastWithEntries(block: BlockNode): BlockNode | undefined {
    return this.#blocksAfter(block).find((later) => this.loadOf(later) !== 'empty');
  }

  /** Yields the active blocks that are searched for entries, from the highest down to the one above `block`. */
  *#blocksAfter(block: BlockNode): Generator<BlockNode> {
    const { chain } = this;
    for (let height = Math.min(chain.tip.height, block.height + SEARCHED_BLOCKS); height > block.height; height--) {
      const later = chain.nodeAt(height);
      if (later !== undefined) yield later;
    }
  }

  #note(id: Hash, latestMs: number): void {
    const sinceMs = this.#sinceMs.get(id) ?? latestMs;
    this.#sinceMs.set(id, sinceMs);
    if (sinceMs < (this.#watched?.sinceMs ?? Infinity)) this.#watched = { id, sinceMs };
  }

  #sizeOf({ hash }: BlockNode): BlockSize {
    const size = this.#sizes.get(hash) ?? this.#readSize(hash);
    this.#sizes.set(hash, size);
    return size;
  }

  #readSize(hash: Hash): BlockSize {
    const bytes = this.chain.getBlockBytes(hash);
    if (bytes === undefined) return { entries: 0, bytes: 0 };
    const transactions = new ByteReader(bytes.subarray(HEADER_BYTES), 'bad-blk-encoding').varint();
    return { entries: transactions - 1, bytes: bytes.length };
  }
}
