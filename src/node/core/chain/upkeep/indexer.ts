import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { SteppedJob } from '../../../base/common/time/stepped-job.js';
import type { ChainReporter } from '../reports/chain-reporter.js';
import type { ChainStore } from '../store/chain.store.js';
import { MAX_INDEX_ROWS } from '../store/entry-index.store.js';
import type { ChainState } from '../tree/chain-state.js';

const RETRY_MS = 1_000;

/**
 * Maximum time that entry index rows stay buffered in memory. A crash loses the buffered rows, which are then rebuilt
 * from their blocks. If one of those blocks is corrupt, the node must assume that the block may contain any entry. A
 * short delay keeps the number of such blocks small.
 */
const INDEX_AFTER_MS = 60_000;

/** Writes the buffered rows of the entry index and the unsaved parts of the tree, in the background. */
export class Indexer {
  readonly #job: SteppedJob;
  #timer: Timer | undefined;

  constructor(
    private readonly store: ChainStore,
    private readonly state: ChainState,
    private readonly clock: Clock,
    private readonly reports: ChainReporter,
  ) {
    this.#job = new SteppedJob({
      clock,
      isDue: () => store.isOpen && (store.isIndexBehind || state.writtenLater.some(({ isBehind }) => isBehind)),
      step: () => {
        if (store.isIndexBehind) store.indexStep();
        else state.writtenLater.find(({ isBehind }) => isBehind)?.saveStep();
      },
      fault: reports.fault,
      retryMs: RETRY_MS,
    });
    state.pages.onRebuilt = (page) => {
      reports.log.warn({ page }, `Page ${page} of the block index is corrupt, and was rebuilt from the blocks`);
      this.wake();
    };
    this.wake();
  }

  /** Starts writing if enough is waiting. */
  wake(): void {
    this.#job.soon();
  }

  /** Call this after each batch of blocks. */
  keepUp(): void {
    const { clock, reports, state, store } = this;
    // Back-to-back batches would starve the background indexer, so enforce the buffer limits here.
    reports.reportingFaults(() => {
      store.finishIndex(MAX_INDEX_ROWS);
      for (const part of state.writtenLater) while (part.isOverLimit) part.saveStep();
    });
    this.#timer ??= clock.after(INDEX_AFTER_MS, () => {
      this.#timer = undefined;
      store.expediteIndex();
      this.wake();
    });
    this.wake();
  }

  /** Writes all buffered entry index rows now, so that the next start does not have to read the latest blocks again. */
  finish(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.store.finishIndex();
  }
}
