import { plural } from '../../common/words.js';
import type { Usage } from './processes.js';

export const CHECK_EVERY_MS = 250;
const MIN_IDLE_SECONDS = 20;
/** Using this much CPU time resets the idle timer. A program that only wakes up to poll uses less. */
const ACTIVE_CPU_SECONDS = 0.1;
const BACKSTOP = { factor: 10, unmeasuredFactor: 3, minSeconds: 120 };

export interface Overrun {
  readonly reason: string;
  /** Whether the program is certainly at fault. False if a busy machine could have caused the overrun. */
  readonly isOwnFault: boolean;
}

/** Decides when to stop a program, based on its CPU time, its idle time and the wall clock. */
export class TimeLimits {
  #idleMs = 0;
  #activeAtCpuSeconds = 0;
  #isMeasured = false;

  constructor(private readonly seconds: number) {}

  /** How long the program has slept without doing any work. Always 0 where its processes cannot be measured. */
  get idleMs(): number {
    return this.#idleMs;
  }

  /** Called when the program has responded or is waiting for the marking code. */
  resetIdleTime(): void {
    this.#idleMs = 0;
  }

  /** Must be called every CHECK_EVERY_MS. `usage` is undefined if it cannot be measured. */
  check(wallSeconds: number, usage: Usage | undefined): Overrun | undefined {
    const reason = usage && this.#checkUsage(usage);
    if (reason !== undefined) return { reason, isOwnFault: true };
    const factor = this.#isMeasured ? BACKSTOP.factor : BACKSTOP.unmeasuredFactor;
    const backstop = Math.max(BACKSTOP.minSeconds, factor * this.seconds);
    if (wallSeconds <= backstop) return undefined;
    return {
      reason: `it had not finished after ${backstop} seconds on the clock; mark it again on a less busy machine, or with more --seconds`,
      isOwnFault: false,
    };
  }

  #checkUsage({ cpuSeconds, isAsleep }: Usage): string | undefined {
    this.#isMeasured = true;
    if (cpuSeconds > this.seconds) return `it used up its ${plural(this.seconds, 'second')} of CPU time (--seconds)`;
    if (cpuSeconds >= this.#activeAtCpuSeconds + ACTIVE_CPU_SECONDS) {
      this.#activeAtCpuSeconds = cpuSeconds;
      this.resetIdleTime();
    }
    // Count checks instead of reading the clock, so that a stall of this process does not count as the program's idle
    // time.
    if (isAsleep) this.#idleMs += CHECK_EVERY_MS;
    const idleSeconds = Math.max(MIN_IDLE_SECONDS, this.seconds);
    return this.#idleMs > idleSeconds * 1000 ? `it did nothing for ${idleSeconds} seconds (--seconds)` : undefined;
  }
}
