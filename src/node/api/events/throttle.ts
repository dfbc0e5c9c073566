import type { Clock, Timer } from '../../base/common/time/clock.js';

/**
 * Runs a task on request, with at least `periodMs` between runs. Requests made during that period are merged into one
 * run.
 */
export class Throttle {
  #lastMs = -Infinity;
  #timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly periodMs: number,
    private readonly task: () => void,
  ) {}

  request(): void {
    if (this.#timer !== undefined) return;
    const waitMs = this.#lastMs + this.periodMs - this.clock.monotonicMs();
    if (waitMs <= 0) this.#run();
    else this.#timer = this.clock.after(waitMs, () => this.#run());
  }

  /** Cancels the pending run, if any. */
  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #run(): void {
    this.#timer = undefined;
    this.#lastMs = this.clock.monotonicMs();
    this.task();
  }
}
