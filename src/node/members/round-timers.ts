import type { Clock, Timer } from '../common/clock.js';

/** A round times out after this long. Each further timeout is longer, until a block becomes final. */
const FIRST_TIMEOUT_MS = 2_000;
const TIMEOUT_GROWTH = 1.5;
/** Also the poll interval while idle, to detect missing members. */
const MAX_TIMEOUT_MS = 60_000;
/** Saving votes blocks the event loop. The pause before the next round is this multiple of the time that it took. */
const PAUSE_PER_SAVE = 30;
/** The pause also grows with each waiting block: under load, back-to-back rounds would take a third of the CPU. */
const PAUSE_PER_BLOCK_MS = 100;
const MAX_PAUSE_MS = 1_000;

export interface RoundListener {
  onTimeout(): void;
  onPauseEnd(): void;
}

/** The two timers of voting: the timeout of a round, and the pause between rounds. */
export class RoundTimers {
  #timeout: { readonly timer: Timer; readonly isIdle: boolean } | undefined;
  #timeoutMs = FIRST_TIMEOUT_MS;
  #pause: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly listener: RoundListener,
  ) {}

  get isPaused(): boolean {
    return this.#pause !== undefined;
  }

  /** Makes sure that a timeout is pending. A node that stops being idle replaces its long timeout by a short one. */
  watch(isIdle: boolean): void {
    if (this.#timeout !== undefined && (isIdle || !this.#timeout.isIdle)) return;
    this.#timeout?.timer.cancel();
    const timer = this.clock.after(isIdle ? MAX_TIMEOUT_MS : this.#timeoutMs, () => {
      this.#timeout = undefined;
      if (!isIdle) this.#timeoutMs = Math.min(MAX_TIMEOUT_MS, this.#timeoutMs * TIMEOUT_GROWTH);
      this.listener.onTimeout();
    });
    this.#timeout = { timer, isIdle };
  }

  resetTimeout(): void {
    this.#timeoutMs = FIRST_TIMEOUT_MS;
  }

  /** @param waitingBlocks blocks that were not final when the member voted. */
  pauseAfterVote(saveMs: number, waitingBlocks: number): void {
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(PAUSE_PER_SAVE * saveMs, (waitingBlocks - 1) * PAUSE_PER_BLOCK_MS));
    if (pauseMs === 0) return;
    this.#pause?.cancel();
    this.#pause = this.clock.after(pauseMs, () => {
      this.#pause = undefined;
      this.listener.onPauseEnd();
    });
  }

  stop(): void {
    this.#timeout?.timer.cancel();
    this.#pause?.cancel();
  }
}
