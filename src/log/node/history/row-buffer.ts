import type { BlockNode } from '../../../consensus/block-tree.js';
import { comparePositions } from '../../consensus/history/line.js';
import type { HistoryStore, IndexRow } from './history.store.js';

export interface BufferLimits {
  readonly rows: number;
  /**
   * A batch is also written once it covers this many bytes of blocks, which bounds what a node rereads after a crash.
   */
  readonly blockBytes: number;
  /** Rows written in one transaction. Each row may change a different database page. */
  readonly rowsPerStep: number;
}

const DEFAULT_LIMITS: BufferLimits = { rows: 50_000, blockBytes: 32 * 1024 * 1024, rowsPerStep: 500 };
/** The fixed cost of reading a block, even an empty one, expressed as the number of bytes that take as long to read. */
const BLOCK_OVERHEAD_BYTES = 4_096;

type RowsByTerm = Map<number, IndexRow[]>;

/** Rows that are being written. They stay readable in memory until all of them are on disk. */
interface Batch {
  readonly byTerm: RowsByTerm;
  readonly sorted: readonly IndexRow[];
  readonly lastBlock: BlockNode;
  written: number;
}

/**
 * Keeps the newest index rows in memory, and writes them in large sorted batches. Rows are ordered by term, which is a
 * hash, so in a small batch nearly every row would land on a different database page.
 */
export class RowBuffer {
  #byTerm: RowsByTerm = new Map();
  /** Lists that a reorganisation has put out of order. */
  readonly #unsorted = new WeakSet<IndexRow[]>();
  #rowCount = 0;
  #blockBytes = 0;
  #batch: Batch | undefined;

  constructor(
    private readonly store: HistoryStore,
    private readonly limits: BufferLimits = DEFAULT_LIMITS,
  ) {}

  /** Whether the caller should stop adding rows until writeStep has freed capacity. */
  get isFull(): boolean {
    return this.#rowCount >= this.limits.rows || this.#blockBytes >= this.limits.blockBytes;
  }

  get isWriteDue(): boolean {
    return this.#batch !== undefined || this.isFull;
  }

  add(row: IndexRow): void {
    const rows = this.#byTerm.get(row.term);
    if (rows === undefined) this.#byTerm.set(row.term, [row]);
    else if (comparePositions(rows.at(-1)!, row) <= 0 || this.#unsorted.has(rows)) rows.push(row);
    else {
      // A paused query may still be searching the sorted list.
      const copy = [...rows, row];
      this.#unsorted.add(copy);
      this.#byTerm.set(row.term, copy);
    }
    this.#rowCount += 1;
  }

  countBlock(bytes: number): void {
    this.#blockBytes += BLOCK_OVERHEAD_BYTES + bytes;
  }

  /**
   * Returns the buffered rows of a term, in lists that stay sorted by position. They are not copied, so that the cost does
   * not depend on their length. After a reorganisation they may contain duplicates.
   */
  rowsOf(term: number): (readonly IndexRow[])[] {
    const lists = [this.#batch?.byTerm.get(term), this.#byTerm.get(term)].filter((rows) => rows !== undefined);
    for (const rows of lists) if (this.#unsorted.delete(rows)) rows.sort(comparePositions);
    return lists;
  }

  /**
   * Writes a bounded number of rows.
   * @param indexed the last block whose rows have all been added.
   */
  writeStep(indexed: BlockNode): void {
    const batch = (this.#batch ??= this.#takeBatch(indexed));
    const end = batch.written + this.limits.rowsPerStep;
    const isLast = end >= batch.sorted.length;
    this.store.save(batch.sorted.slice(batch.written, end), isLast ? batch.lastBlock : undefined);
    batch.written = end;
    if (isLast) this.#batch = undefined;
  }

  writeAll(indexed: BlockNode): void {
    while (this.#batch !== undefined || this.#blockBytes > 0) this.writeStep(indexed);
  }

  #takeBatch(lastBlock: BlockNode): Batch {
    const byTerm = this.#byTerm;
    const sorted: IndexRow[] = [];
    for (const term of Float64Array.from(byTerm.keys()).sort()) {
      for (const row of byTerm.get(term) ?? []) sorted.push(row);
    }
    this.#byTerm = new Map();
    this.#rowCount = 0;
    this.#blockBytes = 0;
    return { byTerm, sorted, lastBlock, written: 0 };
  }
}
