import type { Clock } from './clock.js';
import { CLOCK } from '../injection-keys.js';

/** How long one job may occupy the event loop before it yields. */
const SLICE_MS = 5;

/** Lets long jobs yield to the event loop. Each event-loop iteration resumes only one job, however many are waiting. */
export class Turns {
  readonly #waiting: (() => void)[] = [];

  /** @param defer runs a task in a later event-loop iteration. */
  constructor(private readonly defer: (task: () => void) => void) {}

  /**
   * Resolves in a later event-loop iteration.
   * @param signal aborted when the result of the job is no longer needed.
   * @throws the abort reason of `signal`.
   */
  async next(signal?: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length === 1) this.#schedule();
    });
    signal?.throwIfAborted();
  }

  #schedule(): void {
    this.defer(() => {
      const [resolve] = this.#waiting.splice(0, 1);
      if (this.#waiting.length > 0) this.#schedule();
      resolve?.();
    });
  }
}

/** Each module that lists this provider gets its own Turns, so its jobs do not queue behind another module's. */
export const turnsProvider = {
  provide: Turns,
  useFactory: (clock: Clock): Turns => new Turns((task) => void clock.after(0, task)),
  inject: [CLOCK],
};

/** Tracks the time slice of a job whose amount of work is not known in advance. */
export class Slice {
  #startedMs = performance.now();

  get isOver(): boolean {
    return performance.now() - this.#startedMs >= SLICE_MS;
  }

  restart(): void {
    this.#startedMs = performance.now();
  }
}
