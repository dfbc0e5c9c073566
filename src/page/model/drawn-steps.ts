import { batch } from '@preact/signals';
import { isCatchingUp } from '../streams/batches.js';

/** Minimum interval between drawn steps, so that the user can follow them. */
export const STEP_MS = 600;
/** If more steps than this are queued, no step is shown for longer than STEP_MS. */
const FEW_WAITING = 3;
/** If more steps than this are queued, all but the last are drawn immediately. */
const MAX_WAITING = 20;

export interface Timer {
  nowMs(): number;
  after(ms: number, run: () => void): void;
}

interface Step {
  readonly key: string;
  readonly actions: { readonly source: string; readonly run: () => void }[];
}

/**
 * Paces the drawing of events. A step consists of all events with the same key, for example a block's arrival and each
 * node's move to that block. An event with the key of the most recently drawn step is drawn immediately.
 */
export class DrawnSteps {
  readonly #timer: Timer;
  readonly #durationMs: (key: string) => number;
  #waiting: Step[] = [];
  #lastKey: string | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;
  /** When the current timer fires. An earlier time replaces it. */
  #timerMs = Number.POSITIVE_INFINITY;

  /** @param durationMs returns how long a step is shown before the next step is drawn. */
  constructor(timer: Timer, durationMs: (key: string) => number = () => STEP_MS) {
    this.#timer = timer;
    this.#durationMs = durationMs;
  }

  /**
   * @param key undefined if the event needs no step of its own. The event then joins the last queued step, or is drawn
   * immediately if the queue is empty.
   * @param source the node that emitted the event.
   */
  push(key: string | undefined, source: string, run: () => void): void {
    const action = { source, run };
    // Keep the events of each source node in order. An event may not join a step that is queued before the last step
    // with an event from the same source.
    const last = this.#waiting.findLastIndex(({ actions }) => actions.some((other) => other.source === source));
    const same =
      key === undefined
        ? this.#waiting.at(-1)
        : this.#waiting.findLast((step, index) => step.key === key && index >= last);
    if (same !== undefined) same.actions.push(action);
    else if (key === undefined || (key === this.#lastKey && last < 0)) run();
    else {
      this.#waiting.push({ key, actions: [action] });
      if (this.#waiting.length > MAX_WAITING || isCatchingUp()) this.#catchUp();
      this.#arm();
    }
  }

  /**
   * Prepares for a snapshot of `source`, which supersedes that source's queued events. The other sources' events are
   * drawn now, and the next step follows without a pause. Otherwise those sources would seem to be behind.
   */
  flush(source: string): void {
    for (const { key, actions } of this.#waiting.splice(0)) {
      this.#draw({ key, actions: actions.filter((action) => action.source !== source) });
    }
    this.#lastMs = Number.NEGATIVE_INFINITY;
  }

  #catchUp(): void {
    const late = this.#waiting.splice(0, this.#waiting.length - 1);
    for (const step of late) this.#draw(step);
  }

  #arm(): void {
    const dueMs = this.#nextMs;
    if (this.#waiting.length === 0 || this.#timerMs <= dueMs) return;
    this.#timerMs = dueMs;
    this.#timer.after(Math.max(0, dueMs - this.#timer.nowMs()), () => {
      if (this.#timerMs !== dueMs) return;
      this.#timerMs = Number.POSITIVE_INFINITY;
      // The next step may not be due yet, because another step may have been drawn since the timer was set.
      const isDue = this.#timer.nowMs() >= this.#nextMs;
      const step = isDue ? this.#waiting.shift() : undefined;
      if (step !== undefined) this.#draw(step);
      this.#arm();
    });
  }

  get #nextMs(): number {
    const isHurried = this.#lastKey === undefined || this.#waiting.length > FEW_WAITING;
    return this.#lastMs + (isHurried ? STEP_MS : this.#durationMs(this.#lastKey!));
  }

  #draw({ key, actions }: Step): void {
    this.#lastKey = key;
    this.#lastMs = this.#timer.nowMs();
    batch(() => {
      for (const { run } of actions) run();
    });
  }
}
