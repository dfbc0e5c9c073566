import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import type { Logger } from '../../../base/common/logging/logger.js';

const POLL_INTERVAL_MS = 1_000;
/** Minimum gap that counts as a suspension. A busy event loop delays timers by less than this. */
const GAP_MS = 10_000;

export interface WakeWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when the process has not run for a while, so that its view of the network may be stale. */
  readonly woke: () => void;
}

/**
 * Detects that this process has not run for a while, because the machine slept or the process was stopped (SIGSTOP, a
 * paused virtual machine). On Linux neither monotonic time nor timers advance during sleep, so only the wall clock
 * shows the gap. After SIGSTOP both clocks do. Setting the wall clock forward looks like a sleep, which is harmless.
 */
export class WakeWatch {
  readonly #deps: WakeWatchDeps;
  #timer: Timer | undefined;

  constructor(deps: WakeWatchDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { clock, log, woke } = this.#deps;
    let [wallMs, nowMs] = [clock.nowMs(), clock.monotonicMs()];
    this.#timer = every(clock, POLL_INTERVAL_MS, () => {
      const passedMs = Math.max(clock.nowMs() - wallMs, clock.monotonicMs() - nowMs);
      [wallMs, nowMs] = [clock.nowMs(), clock.monotonicMs()];
      if (passedMs < POLL_INTERVAL_MS + GAP_MS) return;
      const seconds = Math.round(passedMs / 1000);
      log.info({ seconds }, `This node slept, or its clock was set forward, by ${seconds} s: checking all peers`);
      woke();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
