import type { Clock, Timer } from '../../../base/common/time/clock.js';
import { TransientFault } from '../../../base/common/transient-fault.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { RuleError } from '../../../../consensus/rule-error.js';

const MIN_WAIT_MS = 1000;
const MAX_WAIT_MS = 30_000;
/**
 * Retry delay after a temporary storage fault. It is short, because another program can release its database lock at
 * any moment, and trying again to store a block is cheap.
 */
const STORE_RETRY_MS = 1_000;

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

/** Handles a failure to search for or store a block: starts the retry delay and logs the cause. */
export function handleFailure(error: unknown, backoff: RetryBackoff, log: Logger): void {
  const retryMs = backoff.fail(error instanceof TransientFault ? STORE_RETRY_MS : undefined);
  const next = `next attempt in ${retryMs / 1000} s`;
  if (error instanceof RuleError && error.code === 'time-too-new') {
    log.warn(
      { reason: error.message, retryMs },
      `Cannot mine, because the chain is ahead of this machine's clock; ${next}`,
    );
  } else if (error instanceof TransientFault) {
    log.debug({ reason: error.message, retryMs }, `Mining failed, because nothing can be stored now; ${next}`);
  } else {
    const what =
      error instanceof RuleError ? 'This is a bug: the chain refused a block that this node mined' : 'Mining failed';
    log.error({ err: error, retryMs }, `${what}; ${next}`);
  }
}
