import { plural } from '../../common/text/words.js';
import type { Usage } from './processes.js';

export const CHECK_EVERY_MS = 250;
const MIN_IDLE_SECONDS = 20;
/** For a program that must answer at once. It has no reason to sleep. */
const ANSWER_IDLE_SECONDS = 5;
/** Using this much CPU time resets the idle timer. A program that only wakes up to poll uses less. */
const ACTIVE_CPU_SECONDS = 0.1;
const BACKSTOP = { factor: 10, unmeasuredFactor: 3, minSeconds: 120 };

export interface Overrun {
  readonly reason: string;
  /** The program is at fault if it was `busy` or `idle`. It may be `late` only because the machine is busy. */
  readonly cause: 'busy' | 'idle' | 'late';
}

/** Decides when to stop a program, based on its CPU time, its idle time and the wall clock. */
export class TimeLimits {
  #idleMs = 0;
  #activeAtCpuSeconds = 0;
  #isMeasured = false;
  #isAnswered = false;
  /** The times at the first check after the last answer. */
  #answeredAt = { cpuSeconds: 0, wallSeconds: 0 };

  /** @param answerSeconds limits the CPU time between two answers. */
  constructor(
    private readonly seconds: number,
    private readonly answerSeconds?: number,
  ) {}

  /** How long the program has slept without doing any work. Always 0 where its processes cannot be measured. */
  get idleMs(): number {
    return this.#idleMs;
  }

  /** Called when the program has responded or is waiting for the marking code. */
  noteAnswer(): void {
    this.#idleMs = 0;
    this.#isAnswered = true;
  }

  /** Must be called every CHECK_EVERY_MS. `usage` is undefined if it cannot be measured. */
  check(wallSeconds: number, usage: Usage | undefined): Overrun | undefined {
    const overrun = (usage && this.#checkUsage(usage)) ?? this.#checkAnswer(wallSeconds, usage);
    if (overrun !== undefined) return overrun;
    const factor = this.#isMeasured ? BACKSTOP.factor : BACKSTOP.unmeasuredFactor;
    const backstop = Math.max(BACKSTOP.minSeconds, factor * this.seconds);
    if (wallSeconds <= backstop) return undefined;
    return {
      reason: `it had not finished after ${backstop} seconds on the clock; mark it again on a less busy machine, or with more --seconds`,
      cause: 'late',
    };
  }

  #checkAnswer(wallSeconds: number, usage: Usage | undefined): Overrun | undefined {
    if (this.answerSeconds === undefined) return undefined;
    if (this.#isAnswered) this.#answeredAt = { cpuSeconds: usage?.cpuSeconds ?? 0, wallSeconds };
    this.#isAnswered = false;
    if (usage !== undefined && usage.cpuSeconds - this.#answeredAt.cpuSeconds > this.answerSeconds)
      return { reason: `it computed for ${plural(this.answerSeconds, 'second')} without an answer`, cause: 'busy' };
    const patience = BACKSTOP.unmeasuredFactor * this.answerSeconds;
    if (this.#isMeasured || wallSeconds - this.#answeredAt.wallSeconds <= patience) return undefined;
    return { reason: `it gave no answer for ${patience} seconds, which an endless loop can cause too`, cause: 'idle' };
  }

  #checkUsage({ cpuSeconds, isAsleep }: Usage): Overrun | undefined {
    this.#isMeasured = true;
    if (cpuSeconds > this.seconds)
      return { reason: `it used up its ${plural(this.seconds, 'second')} of CPU time (--seconds)`, cause: 'busy' };
    if (cpuSeconds >= this.#activeAtCpuSeconds + ACTIVE_CPU_SECONDS) {
      this.#activeAtCpuSeconds = cpuSeconds;
      this.#idleMs = 0;
    }
    // Count checks instead of reading the clock, so that a stall of this process does not count as the program's idle
    // time.
    if (isAsleep) this.#idleMs += CHECK_EVERY_MS;
    const [idleSeconds, option] =
      this.answerSeconds === undefined
        ? [Math.max(MIN_IDLE_SECONDS, this.seconds), ' (--seconds)']
        : [ANSWER_IDLE_SECONDS, ''];
    if (this.#idleMs <= idleSeconds * 1000) return undefined;
    return { reason: `it did nothing for ${idleSeconds} seconds${option}`, cause: 'idle' };
  }
}
