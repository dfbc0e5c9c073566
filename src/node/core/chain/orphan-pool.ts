// An orphan is a block whose parent this node does not have. It cannot be checked against its branch yet, so it waits
// here, in memory, until the parent arrives. The pool is bounded by count, bytes and age, and evicts the oldest first.
import type { Block } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';

export interface OrphanLimits {
  readonly maxCount: number;
  readonly maxBytes: number;
  readonly maxAgeMs: number;
}

/**
 * The limits leave enough room for blocks that arrive out of order. If many blocks are missing, the node fetches them
 * with a sync, which does not use the pool.
 */
export const ORPHAN_LIMITS: OrphanLimits = { maxCount: 200, maxBytes: 16 * 1024 * 1024, maxAgeMs: 10 * 60_000 };

export interface ArrivedBlock {
  readonly block: VerifiedBlock;
  /** Wall-clock arrival time, which is later stored with the block. */
  readonly receivedMs: number;
}

export interface Orphan extends ArrivedBlock {
  /** Monotonic time at which the block entered the pool. */
  readonly addedAtMs: number;
}

export class OrphanPool {
  /** The orphans by hash, oldest first. */
  readonly #orphans = new Map<Hash, Orphan>();
  readonly #byParent = new Map<Hash, Set<Hash>>();
  #bytes = 0;

  constructor(private readonly limits: OrphanLimits = ORPHAN_LIMITS) {}

  get count(): number {
    return this.#orphans.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** All orphans, oldest first. */
  get all(): Iterable<Orphan> {
    return this.#orphans.values();
  }

  has(hash: Hash): boolean {
    return this.#orphans.has(hash);
  }

  get(hash: Hash): Block | undefined {
    return this.#orphans.get(hash)?.block;
  }

  /**
   * Adds a block unless it is already in the pool, then evicts the oldest blocks until the limits are met.
   * @param receivedMs wall-clock time.
   * @param addedAtMs monotonic time, on the same clock as in expire().
   */
  add(block: VerifiedBlock, receivedMs: number, addedAtMs: number): void {
    if (this.#orphans.has(block.hash)) return;
    this.#orphans.set(block.hash, { block, receivedMs, addedAtMs });
    this.#bytes += block.bytes.length;
    const siblings = this.#byParent.get(block.header.previousHash);
    if (siblings === undefined) this.#byParent.set(block.header.previousHash, new Set([block.hash]));
    else siblings.add(block.hash);
    for (const hash of this.#orphans.keys()) {
      if (this.#orphans.size <= this.limits.maxCount && this.#bytes <= this.limits.maxBytes) break;
      this.remove(hash);
    }
  }

  expire(nowMs: number): void {
    for (const [hash, { addedAtMs }] of this.#orphans) {
      if (nowMs - addedAtMs < this.limits.maxAgeMs) break;
      this.remove(hash);
    }
  }

  childrenOf(hash: Hash): Orphan[] {
    return [...(this.#byParent.get(hash) ?? [])].map((child) => this.#orphans.get(child)!);
  }

  /** Follows the block's parents through the pool and returns the hash of the first ancestor that is not in it. */
  missingAncestor(block: Block): Hash {
    let missing = block.header.previousHash;
    for (let orphan; (orphan = this.#orphans.get(missing)) !== undefined;) missing = orphan.block.header.previousHash;
    return missing;
  }

  remove(hash: Hash): void {
    const orphan = this.#orphans.get(hash);
    if (orphan === undefined) return;
    const { block } = orphan;
    this.#orphans.delete(hash);
    this.#bytes -= block.bytes.length;
    const siblings = this.#byParent.get(block.header.previousHash)!;
    siblings.delete(hash);
    if (siblings.size === 0) this.#byParent.delete(block.header.previousHash);
  }
}
