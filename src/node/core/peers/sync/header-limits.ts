import type { Hash } from '../../../../consensus/codec.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { WireError } from '../protocol/messages.js';
import { LIMITS, type HashedHeader } from '../protocol/wire.js';

/**
 * Time limit for fetching headers. Each new header extends the limit by RUN_MS_PER_HEADER, which is enough to download
 * full responses at 64 kbit/s.
 */
const RUN_MS = 30_000;
const RUN_MS_PER_HEADER = 10;
/**
 * Number of responses that may consist mostly of repeated headers. A few are tolerated because a peer that reorganises
 * resends its branch from the fork point.
 */
const MAX_REPEATS = 2;
/** Maximum number of header messages before the blocks must be fetched. This bounds memory use. */
const MAX_ROUNDS = 50;
/** Maximum number of headers that one fetch keeps in memory. */
export const MAX_RUN_HEADERS = MAX_ROUNDS * LIMITS.headers;

/**
 * Why a fetch of headers ended. 'whole': the peer has no more headers. 'too-new': the next header is too far in the
 * future. 'cut': the limit on headers was reached. 'slow': the time limit was reached.
 */
export type HeadersEnd = 'whole' | 'too-new' | 'cut' | 'slow';

/** Bounds one fetch of headers in length, time and repetition, whatever work the peer claims. */
export class HeaderLimits {
  readonly #seen = new Set<Hash>();
  readonly #startMs: number;
  #round = 1;
  #repeats = 0;

  /**
   * @param timeoutMs for each response. While other peers wait for their turn, it also limits the whole fetch.
   * @param isArriving reports whether a response is worth waiting for, however slow the link is.
   */
  constructor(
    private readonly clock: Clock,
    readonly timeoutMs: number,
    readonly othersWait: () => boolean = () => false,
    readonly isArriving: () => boolean = () => false,
  ) {
    this.#startMs = clock.monotonicMs();
  }

  get isLastRound(): boolean {
    return this.#round >= MAX_ROUNDS;
  }

  /**
   * Counts a full response. Returns undefined if the fetch may go on.
   * @throws WireError `stalling` if responses keep repeating headers.
   */
  endAfter(headers: readonly HashedHeader[]): HeadersEnd | undefined {
    const seenBefore = this.#seen.size;
    for (const { hash } of headers) this.#seen.add(hash);
    const fresh = this.#seen.size - seenBefore;
    if (fresh === 0) return 'whole';
    if (fresh < headers.length / 2 && ++this.#repeats > MAX_REPEATS) {
      const detail = `${this.#repeats} responses repeat headers; the last one repeats ${headers.length - fresh}`;
      throw new WireError('stalling', detail);
    }
    const limitMs = this.othersWait() ? this.timeoutMs : RUN_MS + RUN_MS_PER_HEADER * this.#seen.size;
    if (this.clock.monotonicMs() - this.#startMs > limitMs) return 'slow';
    return this.#round++ < MAX_ROUNDS ? undefined : 'cut';
  }
}
