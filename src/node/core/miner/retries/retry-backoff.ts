import type { Clock, Timer } from '../../../base/common/clock.js';

const MIN_WAIT_MS = 1000;
const MAX_WAIT_MS = 30_000;

/** Exponential backoff between failed attempts: 1 s after the first failure, doubling up to 30 s. */
export class RetryBackoff {
  #failures = 0;
  #wait: Timer | undefined;

  /** @param onOver called at the end of each wait, unless it was skipped. */
  constructor(
    private readonly clock: Clock,
    private readonly onOver: () => void,
  ) {}

  get isWaiting(): boolean {
    return this.#wait !== undefined;
  }

  /**
   * Records a failure and starts a wait of at most `maxMs`.
   * @returns the length of the wait in milliseconds.
   */
  fail(maxMs = MAX_WAIT_MS): number {
    this.skip();
    const waitMs = Math.min(MIN_WAIT_MS * 2 ** this.#failures, maxMs);
    this.#failures += 1;
    this.#wait = this.clock.after(waitMs, () => {
      this.#wait = undefined;
      this.onOver();
    });
    return waitMs;
  }

  /** Ends the wait, if there is one, so that the next attempt can be made now. */
  skip(): void {
    this.#wait?.cancel();
    this.#wait = undefined;
  }

  /** Records a success, so that the next failure gets the shortest wait again. */
  succeed(): void {
    this.#failures = 0;
  }
}
