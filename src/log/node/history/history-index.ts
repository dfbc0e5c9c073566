import type { Block } from '../../../consensus/block.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { varintLength } from '../../../consensus/codec.js';
import { isEntry, type Transaction } from '../../../consensus/transaction.js';
import type { TipChange } from '../../../node/core/chain/chain.events.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import { BlockDamagedError } from '../../../node/core/chain/store/block-damaged-error.js';
import { prefixOf } from '../../../node/core/chain/store/entry-rows.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import { EventHub, type EventSource } from '../../../node/base/common/event-hub.js';
import { SteppedJob } from '../../../node/base/common/time/stepped-job.js';
import type { Database } from '../../../node/base/storage/database.js';
import { activeAncestor } from '../../../node/core/chain/rest/active-ancestor.js';
import { HistoryStore, type Direction } from './history.store.js';
import { RowBuffer, type BufferLimits } from './row-buffer.js';
import { TermReader } from './term-reader.js';
import { termsOf } from './terms.js';

// Work is estimated instead of timed, so that simulations stay reproducible. One unit corresponds to one byte of
// entries.
/** Work per step, which takes about 5 ms. */
const STEP_WORK = 1024 * 1024;
const ROW_WORK = 512;
const DECODE_WORK = 1024;
const BLOCK_READ_WORK = 8 * 1024;
/**
 * Maximum total size of the new blocks that are kept decoded in memory until they are indexed. Blocks beyond this limit
 * are read back from disk.
 */
const MAX_ARRIVED_BYTES = 4 * 1024 * 1024;
const RETRY_MS = 5_000;

export interface HistoryEventMap {
  readonly indexed: number;
}

export interface HistoryIndexDeps {
  readonly chain: ChainService;
  readonly database: Database;
  readonly clock: Clock;
  readonly fault: (error: Error) => void;
  readonly limits?: BufferLimits;
}

/** Follows the active chain in bounded steps, and indexes each entry by its keys and its author. */
export class HistoryIndex implements Service {
  readonly #chain: ChainService;
  readonly #store: HistoryStore;
  readonly #buffer: RowBuffer;
  readonly #events: EventHub<HistoryEventMap>;
  readonly #reading: SteppedJob;
  readonly #writing: SteppedJob;
  readonly #arrived = new Map<BlockNode, Block>();
  #arrivedBytes = 0;
  #indexed: BlockNode;
  /** The block after `#indexed`, if a step ended in the middle of it. */
  #partial: { readonly block: BlockNode; readonly rest: Iterator<number> } | undefined;
  #lastSignedHeight: number;
  #isRunning = false;

  constructor({ chain, database, clock, fault, limits }: HistoryIndexDeps) {
    this.#chain = chain;
    this.#store = new HistoryStore(database);
    this.#buffer = new RowBuffer(this.#store, limits);
    this.#events = new EventHub(fault);
    this.#indexed = this.#loadProgress();
    this.#lastSignedHeight = this.#indexed.height;
    const job = { clock, fault, retryMs: RETRY_MS };
    this.#reading = new SteppedJob({ ...job, isDue: () => this.#isReadDue, step: () => this.#readStep() });
    this.#writing = new SteppedJob({
      ...job,
      isDue: () => this.#isRunning && this.#buffer.isWriteDue,
      step: () => {
        this.#buffer.writeStep(this.indexed);
        this.#reading.soon();
      },
    });
    chain.events.on('tip', (change) => this.#follow(change));
    chain.events.on('repaired', () => this.#reading.soon());
  }

  get events(): EventSource<HistoryEventMap> {
    return this.#events;
  }

  /** The highest block of the active chain up to which the index is complete. */
  get indexed(): BlockNode {
    // After a reorganisation, step back to the fork point. The rows of undone blocks can stay in the index, because
    // each row records which block it belongs to.
    this.#indexed = activeAncestor(this.#chain, this.#indexed);
    return this.#indexed;
  }

  /** No indexed block above this height has a signed entry. */
  get lastSignedHeight(): number {
    return this.#lastSignedHeight;
  }

  /**
   * If the index is stuck because the next block is corrupt and awaits repair, the error that describes the corruption.
   */
  get obstacle(): BlockDamagedError | undefined {
    const next = this.#next;
    return next && this.#chain.damaged.blocks.get(next);
  }

  /** Returns a reader that is complete up to the currently indexed block. */
  readerOf(term: number, direction: Direction): TermReader {
    return new TermReader(term, this.#store, this.#buffer.rowsOf(term), direction);
  }

  start(): void {
    this.#isRunning = true;
    this.#reading.soon();
  }

  stop(): void {
    this.#isRunning = false;
    this.#reading.cancel();
    this.#writing.cancel();
    try {
      this.#buffer.writeAll(this.indexed);
    } catch {
      // A failed write loses nothing, because the node indexes these blocks again at its next start.
    }
  }

  #loadProgress(): BlockNode {
    const progress = this.#store.loadProgress();
    if (progress === undefined) return this.#chain.genesis;
    const block = this.#chain.node(progress.hash);
    if (block?.id === progress.id) return block;
    // Another program has removed or renumbered blocks, so the rows may refer to the wrong blocks.
    this.#store.clear();
    return this.#chain.genesis;
  }

  get #next(): BlockNode | undefined {
    return this.#chain.nodeAt(this.indexed.height + 1);
  }

  get #isReadDue(): boolean {
    return this.#isRunning && this.#next !== undefined && this.obstacle === undefined && !this.#buffer.isFull;
  }

  #follow({ arrived }: TipChange): void {
    for (const [node, block] of arrived) {
      if (this.#arrivedBytes >= MAX_ARRIVED_BYTES) break;
      this.#arrived.set(node, block);
      this.#arrivedBytes += block.bytes.length;
    }
    // Index the next block at once only if it is in memory. Otherwise defer it, because a disk read can be slow and
    // this event-loop iteration has already spent time storing a block.
    const next = this.#next;
    if (next !== undefined && this.#arrived.has(next)) this.#reading.now();
    else this.#reading.soon();
  }

  #readStep(): void {
    const heightBefore = this.indexed.height;
    try {
      this.#readBlocks();
    } catch (error) {
      this.#partial = undefined;
      // A corrupt block needs no handling here. The chain has already reported it, and indexing resumes when the chain
      // emits `repaired`.
      if (!(error instanceof BlockDamagedError)) throw error;
    }
    if (this.#next === undefined) {
      this.#arrived.clear();
      this.#arrivedBytes = 0;
    }
    this.#writing.soon();
    if (this.#indexed.height > heightBefore) this.#events.emit('indexed', this.#indexed.height);
  }

  #readBlocks(): void {
    let work = 0;
    for (let block = this.#next; block !== undefined; block = this.#next) {
      if (this.#partial?.block !== block) this.#partial = { block, rest: this.#addRows(block) };
      const { rest } = this.#partial;
      for (let step = rest.next(); step.done !== true; step = rest.next()) {
        work += step.value;
        if (work >= STEP_WORK) return;
      }
      this.#partial = undefined;
      this.#indexed = block;
      if (this.#buffer.isFull) return;
    }
  }

  /** Adds the rows of a block, and yields the work done. */
  *#addRows(block: BlockNode): Generator<number> {
    const transactions = this.#takeArrived(block) ?? (yield* this.#load(block));
    const { height, id: blockId } = block;
    let offset = varintLength(transactions.length);
    for (const [index, transaction] of transactions.entries()) {
      if (transaction.kind === 'signed') this.#lastSignedHeight = Math.max(this.#lastSignedHeight, height);
      const terms = isEntry(transaction) ? termsOf(transaction) : [];
      for (const term of terms) {
        this.#buffer.add({ term, height, index, blockId, offset, idPrefix: prefixOf(transaction.id) });
      }
      offset += transaction.bytes.length;
      yield transaction.bytes.length + terms.length * ROW_WORK;
    }
    this.#buffer.countBlock(offset);
  }

  #takeArrived(node: BlockNode): readonly Transaction[] | undefined {
    const block = this.#arrived.get(node);
    this.#arrived.delete(node);
    this.#arrivedBytes -= block?.bytes.length ?? 0;
    return block?.transactions;
  }

  *#load(block: BlockNode): Generator<number, Transaction[]> {
    const transactions: Transaction[] = [];
    yield BLOCK_READ_WORK;
    for (const transaction of Iterator.from(this.#chain.blocks.transactionsOf(block))) {
      transactions.push(transaction);
      yield DECODE_WORK + transaction.bytes.length;
    }
    return transactions;
  }
}
