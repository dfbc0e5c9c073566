import type { Clock, Timer } from './clock.js';

export interface SteppedJobInit {
  readonly clock: Clock;
  readonly isDue: () => boolean;
  /**
   * Does a bounded part of the work. If it throws, the error goes to `fault` and the step is retried after `retryMs`.
   */
  readonly step: () => void;
  readonly fault: (error: Error) => void;
  readonly retryMs: number;
}

/** Runs long work in steps, one per event-loop iteration, for as long as work is due. */
export class SteppedJob {
  readonly #deps: SteppedJobInit;
  #next: Timer | undefined;

  constructor(deps: SteppedJobInit) {
    this.#deps = deps;
  }

  soon(): void {
    this.#schedule(0);
  }

  /** Runs the next step immediately if work is due. */
  now(): void {
    this.cancel();
    if (!this.#deps.isDue()) return;
    try {
      this.#deps.step();
      this.#schedule(0);
    } catch (error) {
      this.#deps.fault(error as Error);
      this.#schedule(this.#deps.retryMs);
    }
  }

  cancel(): void {
    this.#next?.cancel();
    this.#next = undefined;
  }

  #schedule(delayMs: number): void {
    if (this.#deps.isDue()) this.#next ??= this.#deps.clock.after(delayMs, () => this.now());
  }
}
