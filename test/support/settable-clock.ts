import type { Clock, Timer } from '../../src/node/base/common/time/clock.js';

/** A clock whose wall time is skewed by an offset that can be changed at any time. */
export class SettableClock implements Clock {
  constructor(
    private readonly base: Clock,
    public offsetMs = 0,
  ) {}

  nowMs(): number {
    return this.base.nowMs() + this.offsetMs;
  }

  monotonicMs(): number {
    return this.base.monotonicMs();
  }

  after(delayMs: number, task: () => void): Timer {
    return this.base.after(delayMs, task);
  }
}
