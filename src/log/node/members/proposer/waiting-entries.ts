import type { BlockNode } from '../../../../consensus/block-tree.js';
import { ByteReader, type Hash } from '../../../../consensus/codec.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import { unlessDamaged } from '../../../../node/core/chain/store/block-damaged-error.js';
import type { MemberDeps } from '../member-deps.js';
import type { Presence } from './presence.js';

/** Number of uncertified blocks that are searched for entries. One peer cannot add this many at a time. */
const SEARCHED_BLOCKS = 64;
/** Entries count as overdue until there has been no sign of them for this many timeouts. */
const CALM_TIMEOUTS = 2;

export interface WaitingEntriesDeps extends Pick<MemberDeps, 'chain' | 'clock' | 'mempool'> {
  readonly presence: Pick<Presence, 'overdueFollower'>;
  readonly timeoutMs: () => number;
}

interface BlockSize {
  readonly entries: number;
  readonly bytes: number;
}

const UNREADABLE: BlockSize = { entries: 0, bytes: 0 };

/**
 * Tracks the entries that no certified block contains: those in the mempool, and those in uncertified blocks. All times
 * are monotonic.
 */
export class WaitingEntries {
  readonly #sizes = new BoundedMap<Hash, BlockSize>(2 * SEARCHED_BLOCKS);
  /** A block with entries, some way above the certified one. A proposer could propose its branch slowly. */
  #ahead: { readonly height: number; readonly sinceMs: number } | undefined;
  /** Blocks with entries that have left the active chain since the last certificate; at most SEARCHED_BLOCKS. */
  #undone: readonly BlockNode[] = [];
  #seen: { readonly tip?: Hash; readonly certified?: Hash } = {};
  #overdueAtMs = -Infinity;
  #follower: { readonly nodeId: string; readonly overdueAtMs: number } | undefined;

  constructor(private readonly deps: WaitingEntriesDeps) {}

  get isMempoolOverdue(): boolean {
    return this.deps.mempool.oldestAgeMs > this.deps.timeoutMs();
  }

  /** Whether entries have recently waited for longer than a timeout, here or at a follower. */
  get areOverdue(): boolean {
    return this.#isRecent(this.#overdueAtMs) || this.overdueOnlyAt !== undefined;
  }

  /** The node id of a follower whose entries are overdue, unless this node's are too. */
  get overdueOnlyAt(): string | undefined {
    if (this.#follower === undefined || this.#isRecent(this.#overdueAtMs)) return undefined;
    return this.#isRecent(this.#follower.overdueAtMs) ? this.#follower.nodeId : undefined;
  }

  /** Reports whether entries wait for a block after `block`, which must be on the active chain. */
  existAfter(block: BlockNode): boolean {
    const { mempool } = this.deps;
    const hasEntries = (later: BlockNode): boolean => !this.isEmpty(later);
    return mempool.size > 0 || mempool.isReconciling || this.#blocksAbove(block.height).some(hasEntries);
  }

  /** @throws BlockDamagedError */
  isEmpty(block: BlockNode): boolean {
    return this.#sizeOf(block).entries === 0;
  }

  /** Returns the size of a block, or 0 if it is damaged. */
  bytesOf(block: BlockNode): number {
    return this.#sizeIfIntact(block).bytes;
  }

  /**
   * Call this in each step. Entries count as overdue only if they are still waiting after a new block. If no blocks arrive
   * at all, the rounds time out, or the fault is this node's.
   */
  update(certified: BlockNode): void {
    const { chain, clock, presence } = this.deps;
    const isNewTip = chain.tip.hash !== this.#seen.tip;
    const isNewCertificate = certified.hash !== this.#seen.certified;
    if (!isNewTip && !isNewCertificate) return;
    this.#seen = { tip: chain.tip.hash, certified: certified.hash };
    // A proposer could restart the wait of an entry again and again, with blocks that it never proposes.
    const wereReturned = isNewCertificate && this.#undone.some((block) => !chain.isActive(block));
    if (isNewCertificate) this.#undone = [];
    this.#watchAhead(certified);
    const isBranchOverdue = clock.monotonicMs() - (this.#ahead?.sinceMs ?? Infinity) > this.deps.timeoutMs();
    if (this.isMempoolOverdue || isBranchOverdue || wereReturned) this.#overdueAtMs = clock.monotonicMs();
    if (presence.overdueFollower !== undefined) {
      this.#follower = { nodeId: presence.overdueFollower, overdueAtMs: clock.monotonicMs() };
    }
  }

  /** Call this when blocks leave the active chain, highest first. */
  noteDisconnected(blocks: readonly BlockNode[]): void {
    const withEntries = blocks.slice(0, SEARCHED_BLOCKS).filter((block) => this.#hasEntries(block));
    this.#undone = [...withEntries, ...this.#undone].slice(0, SEARCHED_BLOCKS);
  }

  #isRecent(atMs: number): boolean {
    return this.deps.clock.monotonicMs() - atMs < CALM_TIMEOUTS * this.deps.timeoutMs();
  }

  #watchAhead({ height }: BlockNode): void {
    // The next block has the timeout of its round.
    const later = this.#blocksAbove(height + 1).find((block) => this.#hasEntries(block));
    if (later === undefined) this.#ahead = undefined;
    else if (this.#ahead === undefined || this.#ahead.height <= height) {
      this.#ahead = { height: later.height, sinceMs: this.deps.clock.monotonicMs() };
    }
  }

  /** Yields the active blocks that are searched for entries, highest first. */
  *#blocksAbove(base: number): Generator<BlockNode> {
    const { chain } = this.deps;
    for (let height = Math.min(chain.tip.height, base + SEARCHED_BLOCKS); height > base; height--) {
      const later = chain.nodeAt(height);
      if (later !== undefined) yield later;
    }
  }

  #hasEntries(block: BlockNode): boolean {
    return this.#sizeIfIntact(block).entries > 0;
  }

  #sizeIfIntact(block: BlockNode): BlockSize {
    return unlessDamaged(() => this.#sizeOf(block)) ?? UNREADABLE;
  }

  #sizeOf({ hash }: BlockNode): BlockSize {
    const size = this.#sizes.get(hash) ?? this.#readSize(hash);
    this.#sizes.set(hash, size);
    return size;
  }

  #readSize(hash: Hash): BlockSize {
    const bytes = this.deps.chain.blocks.cachedBytesOf(hash);
    if (bytes === undefined) return UNREADABLE;
    const transactions = new ByteReader(bytes.subarray(HEADER_BYTES), 'bad-blk-encoding').varint();
    return { entries: transactions - 1, bytes: bytes.length };
  }
}
