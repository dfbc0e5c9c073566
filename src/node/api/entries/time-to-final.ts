import { Histogram, type Registry } from 'prom-client';
import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import type { Clock } from '../../base/common/time/clock.js';
import type { EntryWatch } from './entry-watch.js';

const BUCKETS_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 600];
/**
 * Maximum number of mempool commits (batches of entries stored together) that are measured at the same time. This
 * bounds memory while nothing becomes final. Further commits are not measured.
 */
export const MAX_MEASURED_COMMITS = 4_096;
/** Entries that are still not final after this time are recorded with this duration. */
export const MAX_MEASURED_MS = 3_600_000;

export interface TimeToFinalOptions {
  readonly registry: Registry;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly watch: Pick<EntryWatch, 'until'>;
  readonly isFinal: (block: BlockNode) => boolean;
}

/**
 * Measures how long posted entries take to become final. Entries are mined in order, so only the last entry of each
 * mempool commit is followed, and its time counts for all entries of that commit.
 */
export class TimeToFinal {
  readonly #options: TimeToFinalOptions;
  readonly #seconds: Histogram;
  #commits = 0;

  constructor(options: TimeToFinalOptions) {
    this.#options = options;
    this.#seconds = new Histogram({
      name: 'minichain_post_to_final_seconds',
      help: 'Time from storing an entry that was posted to this node until the entry is final here.',
      buckets: BUCKETS_SECONDS,
      registers: [options.registry],
    });
  }

  /** @param entries the entries that one mempool commit has just stored. */
  async measure(entries: readonly { readonly id: Hash }[]): Promise<void> {
    const id = entries.at(-1)?.id;
    if (id !== undefined && this.#commits < MAX_MEASURED_COMMITS) return this.#follow(id, entries.length);
  }

  async #follow(id: Hash, count: number): Promise<void> {
    const { clock, watch, isFinal } = this.#options;
    const startMs = clock.monotonicMs();
    this.#commits += 1;
    try {
      // Add a second, because a timer may fire slightly early.
      const block = await watch.until(id, 'final', MAX_MEASURED_MS + 1_000, new AbortController().signal);
      const elapsedMs = clock.monotonicMs() - startMs;
      // Record nothing if the wait ended early because of a shutdown or a contradiction between final blocks.
      if (elapsedMs < MAX_MEASURED_MS && (block === undefined || !isFinal(block))) return;
      for (let entry = 0; entry < count; entry++) this.#seconds.observe(elapsedMs / 1000);
    } finally {
      this.#commits -= 1;
    }
  }
}
