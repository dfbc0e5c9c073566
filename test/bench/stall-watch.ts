import { openSync, readSync } from 'node:fs';

/** Maximum time for which a message or request may block the event loop. */
export const STALL_LIMIT_MS = 100;

/** Duration of one event-loop iteration, measured between two consecutive setImmediate callbacks, in milliseconds. */
export interface Stall {
  /** Time for which the node blocked the event loop: its CPU time plus synchronous waits, such as for the disk. */
  readonly heldMs: number;
  readonly cpuMs: number;
  /** Wall-clock time, which is `heldMs` plus the time spent waiting for a CPU. */
  readonly wallMs: number;
}

const NO_STALL: Stall = { heldMs: 0, cpuMs: 0, wallMs: 0 };

/**
 * Measures the longest event-loop iteration of this process's main thread.
 * On a busy machine, a runnable thread waits for a CPU through no fault of the node. Linux reports that time in
 * /proc/self/schedstat, and it is subtracted; on other systems nothing is subtracted. Time spent waiting for the disk
 * or for a lock is always counted.
 */
export class StallWatch {
  readonly #schedstat = openSchedstat();
  readonly #buffer = Buffer.alloc(80);
  #longest = NO_STALL;
  #ticker: NodeJS.Immediate | undefined;
  #last = this.#now();

  start(): void {
    this.#longest = NO_STALL;
    this.#last = this.#now();
    this.#ticker = setImmediate(this.#tick);
  }

  /** Stops measuring, and returns the longest iteration since `start`. */
  stop(): Stall {
    clearImmediate(this.#ticker);
    return this.#longest;
  }

  /** Runs `work` synchronously, and measures it as one iteration. */
  measure(work: () => void): Stall {
    const before = this.#now();
    work();
    return stallBetween(before, this.#now());
  }

  readonly #tick = (): void => {
    const now = this.#now();
    const stall = stallBetween(this.#last, now);
    if (stall.heldMs > this.#longest.heldMs) this.#longest = stall;
    this.#last = now;
    this.#ticker = setImmediate(this.#tick);
  };

  #now(): { wallMs: number; cpuMs: number; queuedMs: number } {
    const { user, system } = process.threadCpuUsage();
    return { wallMs: performance.now(), cpuMs: (user + system) / 1000, queuedMs: this.#queuedMs() };
  }

  /** Returns the total time that the main thread has waited for a CPU. */
  #queuedMs(): number {
    if (this.#schedstat === undefined) return 0;
    const length = readSync(this.#schedstat, this.#buffer, 0, this.#buffer.length, 0);
    return Number(this.#buffer.toString('latin1', 0, length).split(' ')[1]) / 1e6;
  }
}

function stallBetween(
  start: { wallMs: number; cpuMs: number; queuedMs: number },
  end: { wallMs: number; cpuMs: number; queuedMs: number },
): Stall {
  const wallMs = end.wallMs - start.wallMs;
  return { wallMs, cpuMs: end.cpuMs - start.cpuMs, heldMs: wallMs - (end.queuedMs - start.queuedMs) };
}

function openSchedstat(): number | undefined {
  try {
    return openSync('/proc/self/schedstat', 'r');
  } catch {
    return undefined;
  }
}

export function longestOf(stalls: readonly Stall[]): Stall {
  return stalls.reduce((longest, stall) => (stall.heldMs > longest.heldMs ? stall : longest), NO_STALL);
}
