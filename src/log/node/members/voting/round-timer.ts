import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';

/** A round times out after this long. Each further timeout is longer, until the timeout is reset. */
export const FIRST_TIMEOUT_MS = 2_000;
const TIMEOUT_GROWTH = 1.5;
/** Upper limit of the round timeout. An idle node also polls its peers at this interval, for signatures that it has missed. */
const MAX_TIMEOUT_MS = 60_000;

/** The timeout after which a node requests votes. While the proposer rule is off, it also ends a round. */
export class RoundTimer {
  #timeout: { readonly timer: Timer; readonly isIdle: boolean } | undefined;
  #timeoutMs = FIRST_TIMEOUT_MS;

  constructor(
    private readonly clock: Clock,
    private readonly onTimeout: () => void,
  ) {}

  /**
   * Ensures that a timeout is pending. When the node stops being idle, the long idle timeout is replaced by the round
   * timeout.
   */
  watch(isIdle: boolean): void {
    if (this.#timeout !== undefined && (isIdle || !this.#timeout.isIdle)) return;
    this.#timeout?.timer.cancel();
    const timer = this.clock.after(isIdle ? MAX_TIMEOUT_MS : this.#timeoutMs, () => {
      this.#timeout = undefined;
      if (!isIdle) this.#timeoutMs = Math.min(MAX_TIMEOUT_MS, this.#timeoutMs * TIMEOUT_GROWTH);
      this.onTimeout();
    });
    this.#timeout = { timer, isIdle };
  }

  /** Restores the initial timeout. If the timeout had grown, also cancels the pending timer. */
  resetTimeout(): void {
    if (this.#timeoutMs === FIRST_TIMEOUT_MS) return;
    this.stop();
    this.#timeout = undefined;
    this.#timeoutMs = FIRST_TIMEOUT_MS;
  }

  stop(): void {
    this.#timeout?.timer.cancel();
  }
}
