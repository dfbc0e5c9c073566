import type { Clock } from '../../../base/common/time/clock.js';
import { SteppedJob } from '../../../base/common/time/stepped-job.js';
import { BlockDamagedError } from '../store/block-damaged-error.js';

/** Yields after each bounded part of its work, and throws the damage that it finds. */
export type Check = Generator<void, void, void>;

/** Finishes a check of the stored data that is too long for one turn of the event loop. It runs one at a time. */
export class BackgroundCheck {
  readonly #job: SteppedJob;
  #running: { readonly check: Check; readonly onPassed: () => void } | undefined;

  constructor(clock: Clock, fault: (error: Error) => void) {
    this.#job = new SteppedJob({
      clock,
      isDue: () => this.isRunning,
      step: () => this.#step(),
      // The chain has reported a corrupt block already.
      fault: (error) => (error instanceof BlockDamagedError ? undefined : fault(error)),
      retryMs: 0,
    });
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Does nothing while another check runs. */
  start(check: Check, onPassed: () => void): void {
    this.#running ??= { check, onPassed };
    this.#job.soon();
  }

  stop(): void {
    this.#running = undefined;
    this.#job.cancel();
  }

  #step(): void {
    const running = this.#running;
    // A check that throws is over.
    this.#running = undefined;
    if (running?.check.next().done) running.onPassed();
    else this.#running = running;
  }
}
