import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { Faults } from '../../../base/common/faults.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { SteppedJob } from '../../../base/common/time/stepped-job.js';
import type { TipChange } from '../../chain/chain.events.js';
import { ChainService } from '../../chain/chain.service.js';
import { BlockDamagedError } from '../../chain/store/block-damaged-error.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { isPoolable, type Poolable, type Transaction } from '../../../../consensus/transaction.js';
import { MempoolStore } from '../store/mempool.store.js';
import { Pool, type PoolEntry } from '../pool.js';

/** Limits on the number and size of the entries that one step processes, so that it takes tens of milliseconds. */
const STEP_ENTRIES = 500;
const STEP_BYTES = 2 * 1024 * 1024;
/** Maximum number of a block's transactions that one step decodes. */
const STEP_DECODED = 2_000;
const RECONCILE_RETRY_MS = 5_000;

/** Storing more entries than this takes tens of milliseconds. */
const BIG_ENTRIES = 1_000;
/** Deleting is cheaper, and reconciling would decode and look up each entry again. This covers a full block of records. */
const MAX_DELETED_ENTRIES = 5_000;

/** The effect of a tip change on the mempool. */
export interface TipEffect {
  /** Entries that leave the mempool with the commit that moves the tip. */
  readonly mined: readonly Hash[];
  /** Blocks whose entries are reconciled afterwards, in bounded steps. */
  readonly unreconciled: readonly BlockNode[];
  /** Whether this commit stored more than BIG_ENTRIES transactions, and so has already taken a long time. */
  readonly isBig: boolean;
}

interface Work {
  readonly node: BlockNode;
  readonly entries: readonly Poolable[];
  /** Processing runs backwards, so the first `left` entries are still to be processed. */
  left: number;
}

interface Reading {
  readonly node: BlockNode;
  readonly entries: Poolable[];
  readonly rest: Iterator<Transaction>;
}

export interface ReconciledStep {
  /** Ids of pending entries that are on the active chain. */
  readonly mined: readonly Hash[];
  /** Entries that are not on the active chain, in block order. */
  readonly unmined: readonly Poolable[];
  readonly finishedBlocks: readonly BlockNode[];
}

/**
 * Reconciles the mempool with the blocks that a reorganisation connected or disconnected. Each of their entries is
 * looked up in the current active chain: it leaves the mempool if it is found, and returns to the mempool otherwise.
 * Each step does a bounded amount of work, however many entries are affected.
 *
 * The work resumes after a restart. The commit that moves the tip records each of these blocks as unreconciled, and a
 * block's record is deleted only by the commit that reconciles its last entry.
 */
@Injectable()
export class Reconciler {
  readonly #blocks = new Set<BlockNode>();
  /** Corrupt blocks, which are skipped until they are repaired. */
  readonly #damaged = new Set<BlockNode>();
  /** Blocks that are decoded but not fully reconciled, highest first. */
  #ahead: Work[] = [];
  /** The block being decoded, which comes after those in `#ahead`. */
  #reading: Reading | undefined;
  /** The unreconciled blocks that are still to be decoded, highest last. Undefined if the list must be recomputed. */
  #unread: BlockNode[] | undefined;
  #nextStep = Promise.withResolvers<void>();

  constructor(
    private readonly chain: ChainService,
    private readonly store: MempoolStore,
    private readonly pool: Pool,
    private readonly faults: Faults,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** Calls `step` for as long as work is due, beginning with what was unfinished when the process last ended. */
  runInSteps(step: () => void): SteppedJob {
    const { chain, clock, faults } = this;
    const job = new SteppedJob({
      clock,
      isDue: () => this.isDue,
      step,
      fault: faults.report,
      retryMs: RECONCILE_RETRY_MS,
    });
    chain.events.on('repaired', (node) => {
      this.#damaged.delete(node);
      this.#reading = undefined;
      this.#unread = undefined;
      job.soon();
    });
    this.add(this.store.loadUnreconciled().map((blockId) => chain.state.nodeById(blockId)!));
    job.soon();
    return job;
  }

  /** Resolves after the next successful step. */
  nextStep(): Promise<void> {
    return this.#nextStep.promise;
  }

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
  find(id: Hash): Poolable | undefined {
    if (!this.isOpen) return undefined;
    const found = this.chain.entries.find(id, (node) => this.#blocks.has(node))?.transaction;
    return found !== undefined && isPoolable(found) ? found : undefined;
  }

  /** Call this inside the transaction that moves the tip, and add() after it. */
  save(blocks: readonly BlockNode[]): void {
    for (const { id } of blocks) this.store.saveUnreconciled(id);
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

  /** Looks up the entries of one step in the active chain. Call commit() next. */
  nextEntries(): ReconciledStep {
    return this.#restartOnFault(() => this.#lookUpNext());
  }

  /** Ends a step: runs `write` in the transaction that records the finished blocks. If it throws, nothing has changed. */
  commit(finishedBlocks: readonly BlockNode[], write: () => PoolEntry[]): PoolEntry[] {
    let stored: PoolEntry[] = [];
    this.#restartOnFault(() =>
      this.store.transact(() => {
        stored = write();
        for (const node of finishedBlocks) this.store.deleteUnreconciled(node.id);
      }),
    );
    for (const node of finishedBlocks) this.#blocks.delete(node);
    this.#nextStep.resolve();
    this.#nextStep = Promise.withResolvers();
    return stored;
  }

  #restartOnFault<T>(work: () => T): T {
    try {
      return work();
    } catch (fault) {
      // Restart the partly reconciled blocks from the beginning. Reconciling an entry twice is harmless.
      this.#ahead = [];
      this.#reading = undefined;
      this.#unread = undefined;
      throw fault;
    }
  }

  #lookUpNext(): ReconciledStep {
    const next = this.#readNext();
    // On the new active chain, each entry may be in a different big block that has to be read. lookUp() may therefore
    // stop early and cover only the first `count` entries.
    const { count, found: isMined } = this.chain.entries.lookUp(next.map(({ id }) => id));
    // `next` runs backwards through the blocks, and so do successive steps. Each step therefore reverses its entries
    // and prepends them to the mempool, which leaves them in their original block order.
    const entries = next.slice(0, count).toReversed();
    const finishedBlocks = this.#finish(count);
    const mined = entries.filter(({ id }) => isMined.has(id) && this.pool.has(id)).map(({ id }) => id);
    // Remove duplicates, because two disconnected branches may contain the same entry.
    const unmined = [...new Map(entries.filter(({ id }) => !isMined.has(id)).map((item) => [item.id, item])).values()];
    return { mined, unmined, finishedBlocks };
  }

  /** Returns the entries for one step in processing order, starting with the last entry of the highest block. */
  #readNext(): Poolable[] {
    const entries: Poolable[] = [];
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
      if (isPoolable(value)) entries.push(value);
    }
    return STEP_DECODED;
  }
}

/**
 * Plans the effect of a tip change on the mempool. Blocks that arrived with this commit are in memory, so their entries
 * leave the mempool immediately, unless there are too many. All other connected or disconnected blocks must first be
 * read from disk, so they are left for reconciliation.
 */
export function planTipEffect({ connected, disconnected, arrived }: TipChange, pool: Pool): TipEffect {
  const mined: Hash[] = [];
  const unreconciled = [...disconnected];
  let stored = 0;
  for (const node of connected) {
    const block = arrived.get(node);
    stored += block?.transactions.length ?? 0;
    // The mempool table need not be queried, because the in-memory pool contains every entry in that table. While an
    // earlier tip's events are still being emitted, the pool may also contain entries that the table no longer has.
    const waiting = block?.transactions.filter((item) => isPoolable(item) && pool.has(item.id)) ?? [];
    if (block === undefined || mined.length + waiting.length > MAX_DELETED_ENTRIES) unreconciled.push(node);
    else for (const { id } of waiting) mined.push(id);
  }
  return { mined, unreconciled, isBig: stored > BIG_ENTRIES };
}
