import type { Clock, Timer } from './clock.js';

/** A timer for a monotonic time that is computed again and again, and that usually stays the same. */
export class Deadline {
  #atMs = Infinity;
  #timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly onDue: () => void,
  ) {}

  /** Replaces the time. Infinity means never. The callback may run slightly early, so it must check the time itself. */
  set(atMs: number): void {
    if (atMs === this.#atMs) return;
    this.#timer?.cancel();
    this.#atMs = atMs;
    if (atMs === Infinity) return;
    this.#timer = this.clock.after(Math.max(1, Math.ceil(atMs - this.clock.monotonicMs())), () => {
      this.#atMs = Infinity;
      this.onDue();
    });
  }

  cancel(): void {
    this.set(Infinity);
  }
}
