import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { encodeHeader } from '../../../../consensus/header.js';
import type { Poolable } from '../../../../consensus/transaction.js';
import type { BlockTemplate } from '../block-template.js';
import { HashRateMeter } from '../reports/hash-rate.js';
import { encodeTarget, type Hasher } from './hasher.js';
import type { SearchEnd } from '../miner.events.js';
import type { MinerMetrics } from '../reports/miner.metrics.js';

/** A template at least this old is replaced if new entries would fit into it. */
const REFRESH_MS = 250;

/** Why a search is cancelled; see SearchEnd. */
type CancelReason = Extract<SearchEnd, 'stale' | 'refreshed' | 'halted'>;

/** How a search ended, unless it failed. */
export type SearchOutcome =
  | { readonly kind: 'found'; readonly nonce: number }
  | { readonly kind: 'exhausted' | CancelReason };

/** The state of the running search. */
interface Run {
  readonly template: BlockTemplate;
  readonly startedMs: number;
  cancelledAs?: CancelReason;
}

/** Searches for the nonce of one template at a time, measures the hash rate, and cancels the search on request. */
export class BlockSearch {
  readonly #rate = new HashRateMeter();
  #run: Run | undefined;
  #refresh: Timer | undefined;

  constructor(
    private readonly hasher: Hasher,
    private readonly clock: Clock,
    private readonly metrics: Pick<MinerMetrics, 'searches'>,
  ) {}

  get isRunning(): boolean {
    return this.#run !== undefined;
  }

  /** The hash rate over the last 10 s of searching. */
  get hashesPerSecond(): number {
    this.#rate.sample(this.clock.monotonicMs(), this.hasher.hashesDone);
    return this.#rate.hashesPerSecond;
  }

  /**
   * Resolves when the search ends. The previous search must already have ended.
   * @throws (by rejecting) if the hasher cannot search.
   */
  async run(template: BlockTemplate): Promise<SearchOutcome> {
    const { header } = template;
    const run: Run = { template, startedMs: this.clock.monotonicMs() };
    this.#run = run;
    this.#rate.begin(run.startedMs, this.hasher.hashesDone);
    let result: SearchEnd = 'failed';
    try {
      const found = await this.hasher.search(encodeHeader(header), encodeTarget(header.bits));
      const outcome = found.kind === 'cancelled' ? { kind: run.cancelledAs ?? 'halted' } : found;
      result = outcome.kind;
      return outcome;
    } finally {
      this.metrics.searches.inc({ result });
      this.#rate.end(this.clock.monotonicMs(), this.hasher.hashesDone);
      this.#run = undefined;
      this.#refresh?.cancel();
      this.#refresh = undefined;
    }
  }

  /** Cancels the running search, if any. Only the first reason is recorded. */
  cancel(reason: CancelReason): void {
    if (this.#run === undefined || this.#run.cancelledAs !== undefined) return;
    this.#run.cancelledAs = reason;
    this.hasher.cancel();
  }

  /**
   * Handles new mempool entries. If one of them fits into the current template, the search is cancelled once it has run
   * for REFRESH_MS. The next template can then include the entry. A payment may displace others, and so always counts.
   */
  onAdded(transactions: readonly Poolable[]): void {
    const run = this.#run;
    if (run === undefined || this.#refresh !== undefined) return;
    if (!transactions.some(({ kind, bytes }) => kind === 'payment' || bytes.length <= run.template.freeBytes)) return;
    const ageMs = this.clock.monotonicMs() - run.startedMs;
    this.#refresh = this.clock.after(Math.max(0, REFRESH_MS - ageMs), () => this.cancel('refreshed'));
  }
}
