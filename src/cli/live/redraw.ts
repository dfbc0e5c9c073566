/** Minimum pause between redraws, so that a remote terminal and the reader can keep up. */
const MIN_PAUSE_MS = 200;
/** Redraw interval when nothing changes. The screen shows ages, such as "4 s", which must keep counting up. */
const TICK_MS = 1_000;

/**
 * Schedules a redraw as soon as something changes. Redraws happen at most five times per second, and at least once per
 * second.
 */
export class Redraw {
  #timer: NodeJS.Timeout | undefined;
  #drawnMs = -Infinity;
  #isEnded = false;
  /** Whether the pending timer is for a change rather than the periodic tick. */
  #isSoon = false;

  constructor(private readonly draw: () => void) {}

  changed(): void {
    if (this.#isSoon || this.#isEnded) return;
    this.#isSoon = true;
    clearTimeout(this.#timer);
    const pauseMs = Math.max(0, this.#drawnMs + MIN_PAUSE_MS - performance.now());
    this.#timer = setTimeout(() => this.now(), pauseMs);
  }

  now(): void {
    if (this.#isEnded) return;
    clearTimeout(this.#timer);
    this.#drawnMs = performance.now();
    this.draw();
    this.#isSoon = false;
    this.#timer = setTimeout(() => this.now(), TICK_MS);
  }

  end(): void {
    this.#isEnded = true;
    clearTimeout(this.#timer);
  }
}
