import type { OnApplicationShutdown } from '@nestjs/common';
import type { Clock, Timer } from './base/common/time/clock.js';

/**
 * A clock whose timers end when the node closes its database. Work that yields to the event loop, such as accepting a
 * peer's entries or blocks, would otherwise resume on the closed database and report a fault.
 */
export class NodeClock implements Clock, OnApplicationShutdown {
  #isClosed = false;

  constructor(private readonly source: Clock) {}

  nowMs(): number {
    return this.source.nowMs();
  }

  monotonicMs(): number {
    return this.source.monotonicMs();
  }

  after(delayMs: number, task: () => void): Timer {
    return this.source.after(delayMs, () => {
      if (!this.#isClosed) task();
    });
  }

  onApplicationShutdown(): void {
    this.#isClosed = true;
  }
}
