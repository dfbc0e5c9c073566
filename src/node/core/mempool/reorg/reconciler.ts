import type { ChainService } from '../../chain/chain.service.js';
import { BlockDamagedError } from '../../chain/store/block-damaged-error.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { isEntry, type Entry, type Transaction } from '../../../../consensus/transaction.js';
import type { MempoolStore } from '../store/mempool.store.js';
import type { Pool, PoolEntry } from '../pool.js';

/** Limits on the number and size of the entries that one step processes, so that it takes tens of milliseconds. */
const STEP_ENTRIES = 500;
const STEP_BYTES = 2 * 1024 * 1024;
/** Maximum number of a block's transactions that one step decodes. */
const STEP_DECODED = 2_000;

interface Work {
  readonly node: BlockNode;
  readonly entries: readonly Entry[];
  /**
   * Number of entries that still have to be processed. Processing runs backwards, so these are the first `left`
   * entries.
   */
  left: number;
}

interface Reading {
  readonly node: BlockNode;
  readonly entries: Entry[];
  readonly rest: Iterator<Transaction>;
}

export interface ReconciledStep {
  /** Ids of entries that left the mempool because they are on the active chain. */
  readonly mined: readonly Hash[];
  /** Entries that returned to the mempool because they are no longer on the active chain, in block order. */
  readonly returned: readonly Entry[];
  /** The returned entries, and the pending ones that moved to the front with them. */
  readonly prepended: readonly Entry[];
}

/**
 * Reconciles the mempool with the blocks that a reorganisation connected or disconnected. Each of their entries is
 * looked up in the current active chain: it leaves the mempool if it is found, and returns to the mempool otherwise.
 * Each step does a bounded amount of work, however many entries are affected.
 *
 * The work resumes after a restart. The commit that moves the tip records each of these blocks as unreconciled, and a
 * block's record is deleted only by the commit that reconciles its last entry.
 */
export class Reconciler {
  readonly #blocks = new Set<BlockNode>();
  /** Corrupt blocks, which are skipped until they are repaired. */
  readonly #damaged = new Set<BlockNode>();
  /**
   * Blocks that are decoded but not fully reconciled, highest first. Each is processed from its last entry to its
   * first.
   */
  #ahead: Work[] = [];
  /** The block being decoded, which comes after those in `#ahead`. */
  #reading: Reading | undefined;
  /** The unreconciled blocks that are still to be decoded, highest last. Undefined if the list must be recomputed. */
  #unread: BlockNode[] | undefined;

  constructor(
    private readonly chain: Pick<ChainService, 'blocks' | 'entries' | 'isActive'>,
    private readonly store: MempoolStore,
    private readonly pool: Pool,
  ) {}

  get isOpen(): boolean {
    return this.#blocks.size > 0;
  }

  get isDue(): boolean {
    return this.#blocks.size > this.#damaged.size;
  }

  /** Whether entries of disconnected blocks have yet to return. */
  get isReturning(): boolean {
    return this.#blocks.values().some((node) => !this.chain.isActive(node) && !this.#damaged.has(node));
  }

  /** Finds an entry in the unreconciled blocks. */
  find(id: Hash): Entry | undefined {
    if (!this.isOpen) return undefined;
    const found = this.chain.entries.find(id, (node) => this.#blocks.has(node))?.transaction;
    return found !== undefined && isEntry(found) ? found : undefined;
  }

  add(blocks: readonly BlockNode[]): void {
    for (const node of blocks) this.#blocks.add(node);
    // Keep the progress on the block that is being reconciled. If that block is among `blocks`, it has joined or left
    // the active chain again and must start over. The remaining blocks are sorted again, because a newly added one may
    // be higher.
    if (blocks.length === 0) return;
    this.#reading = undefined;
    this.#unread = undefined;
    this.#ahead = this.#ahead.slice(0, 1).filter(({ node }) => !blocks.includes(node));
  }

  retry(node: BlockNode): void {
    this.#damaged.delete(node);
    this.#reading = undefined;
    this.#unread = undefined;
  }

  /**
   * Reconciles the next batch of entries, on disk and then in memory.
   * @throws an internal fault, in which case nothing has changed.
   */
  step(): ReconciledStep {
    try {
      return this.#step();
    } catch (fault) {
      // Restart the partly reconciled blocks from the beginning. Reconciling an entry twice is harmless.
      this.#ahead = [];
      this.#reading = undefined;
      this.#unread = undefined;
      throw fault;
    }
  }

  #step(): ReconciledStep {
    const next = this.#nextEntries();
    // On the new active chain, each entry may be in a different big block that has to be read. lookUp() may therefore
    // stop early and cover only the first `count` entries.
    const { count, found: isMined } = this.chain.entries.lookUp(next.map(({ id }) => id));
    // `next` runs backwards through the blocks, and so do successive steps. Each step therefore reverses its entries
    // and prepends them to the mempool, which leaves them in their original block order.
    const entries = next.slice(0, count).toReversed();
    const done = this.#finish(count);
    const mined = entries.filter(({ id }) => isMined.has(id) && this.pool.has(id)).map(({ id }) => id);
    // Remove duplicates, because two disconnected branches may contain the same entry.
    const unmined = [...new Map(entries.filter(({ id }) => !isMined.has(id)).map((item) => [item.id, item])).values()];
    const returned = unmined.filter(({ id }) => !this.pool.has(id));
    // An unmined entry may already be in the pool, for example because a peer sent it in the meantime. It is then
    // behind entries that it must precede, so it moves to the front too.
    const outdated = [...mined, ...unmined.map(({ id }) => id)];
    let stored: readonly PoolEntry[] = [];
    this.store.transact(() => {
      this.store.delete(this.pool.rowsOf(outdated));
      stored = this.store.prepend(unmined);
      for (const node of done) this.store.deleteUnreconciled(node.id);
    });
    for (const node of done) this.#blocks.delete(node);
    for (const id of outdated) this.pool.delete(id);
    this.pool.prepend(stored);
    return { mined, returned, prepended: unmined };
  }

  /** Returns the entries for one step in processing order, starting with the last entry of the highest block. */
  #nextEntries(): Entry[] {
    const entries: Entry[] = [];
    let decoded = 0;
    let remaining = STEP_ENTRIES;
    let bytes = STEP_BYTES;
    for (let index = 0; remaining > 0 && bytes > 0; index++) {
      if (index === this.#ahead.length) {
        // Decoding counts as work too. If this step has already decoded many transactions, do not decode any more.
        if (decoded > STEP_ENTRIES) break;
        decoded += this.#decodeNext();
      }
      const work = this.#ahead[index];
      if (work === undefined || decoded > STEP_ENTRIES) break;
      const part = work.entries.slice(Math.max(0, work.left - remaining), work.left);
      entries.push(...part.toReversed());
      remaining -= part.length + 1;
      for (const entry of part) bytes -= entry.bytes.length;
    }
    return entries;
  }

  /**
   * Marks the next `count` entries as reconciled.
   * @returns the blocks that are now finished.
   */
  #finish(count: number): BlockNode[] {
    let rest = count;
    for (const work of this.#ahead) {
      const part = Math.min(rest, work.left);
      work.left -= part;
      rest -= part;
      if (work.left > 0) break;
    }
    const firstOpen = this.#ahead.findIndex(({ left }) => left > 0);
    return this.#ahead.splice(0, firstOpen < 0 ? this.#ahead.length : firstOpen).map(({ node }) => node);
  }

  /**
   * Decodes all or part of the highest block not decoded yet.
   * @returns the number of transactions decoded.
   */
  #decodeNext(): number {
    for (;;) {
      const reading = (this.#reading ??= this.#nextReading());
      if (reading === undefined) return 0;
      try {
        return this.#decode(reading);
      } catch (error) {
        if (!(error instanceof BlockDamagedError)) throw error;
        this.#damaged.add(reading.node);
        this.#reading = undefined;
      }
    }
  }

  #nextReading(): Reading | undefined {
    const node = (this.#unread ??= this.#chooseUnread()).pop();
    return node && { node, entries: [], rest: this.chain.blocks.transactionsOf(node) };
  }

  #chooseUnread(): BlockNode[] {
    const isRead = new Set(this.#ahead.map(({ node }) => node));
    const unread = [...this.#blocks].filter((node) => !this.#damaged.has(node) && !isRead.has(node));
    return unread.sort((a, b) => a.height - b.height);
  }

  #decode({ node, entries, rest }: Reading): number {
    for (let count = 0; count < STEP_DECODED; count++) {
      const { done, value } = rest.next();
      if (done === true) {
        this.#reading = undefined;
        this.#ahead.push({ node, entries, left: entries.length });
        return count;
      }
      if (isEntry(value)) entries.push(value);
    }
    return STEP_DECODED;
  }
}
