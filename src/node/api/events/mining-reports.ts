import type { Clock } from '../../base/common/time/clock.js';
import type { MinerEventMap, SearchStarted } from '../../core/miner/miner.events.js';
import type { MinerService } from '../../core/miner/miner.service.js';
import type { EmittedEvent } from './event-feed.js';
import type { MiningEvent } from './event-schemas.js';
import { Throttle } from './throttle.js';

/** Minimum interval between reported searches. At difficulty 0 a node starts thousands of searches a second. */
const SEARCHES_PERIOD_MS = 100;

/**
 * Emits events about nonce searches, for at most one search per 100 ms. A search that starts within 100 ms of the last
 * reported start is reported only if it is still running when those 100 ms are over.
 */
export class MiningReports {
  readonly #emit: (event: EmittedEvent) => void;
  readonly #starts: Throttle;
  readonly #subscriptions: (() => void)[];
  /** The running search, if any. */
  #search: SearchStarted | undefined;
  /** Whether the start of the running search has been reported. */
  #isReported = false;

  constructor(miner: Pick<MinerService, 'events'>, clock: Clock, emit: (event: EmittedEvent) => void) {
    this.#emit = emit;
    this.#starts = new Throttle(clock, SEARCHES_PERIOD_MS, () => {
      this.#isReported = true;
      this.#report('started');
    });
    this.#subscriptions = [
      miner.events.on('started', (search) => {
        this.#search = search;
        this.#starts.request();
      }),
      miner.events.on('found', ({ node: { height, hash } }) => this.#ended('found', { block: { height, hash } })),
      miner.events.on('cancelled', ({ end }: MinerEventMap['cancelled']) => this.#ended('cancelled', { end })),
    ];
  }

  stop(): void {
    this.#starts.cancel();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  #ended(state: 'found' | 'cancelled', facts: Partial<Pick<MiningEvent, 'block' | 'end'>>): void {
    this.#starts.cancel();
    if (this.#isReported) this.#report(state, facts);
    this.#isReported = false;
    this.#search = undefined;
  }

  #report(state: MiningEvent['state'], facts: Partial<Pick<MiningEvent, 'block' | 'end'>> = {}): void {
    if (this.#search === undefined) return;
    const { parent, entries, payments, reason } = this.#search;
    const { height, hash } = parent;
    const search = { parent: { height, hash }, entries, ...(payments !== undefined && { payments }), reason };
    this.#emit({ type: 'mining', state, ...search, block: null, end: null, ...facts });
  }
}
