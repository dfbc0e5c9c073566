/** An opaque timer handle. */
export interface Timer {
  cancel(): void;
}

/**
 * A node's source of time and timers. It is an interface so that a simulation can run many nodes on one virtual clock.
 */
export interface Clock {
  /**
   * Wall time in milliseconds since the epoch. Use it only for timestamps that other machines, users or a later run of
   * this node will read. The system clock can be changed at any time, so the difference of two readings is not a
   * duration.
   */
  nowMs(): number;
  /**
   * Fractional milliseconds since a fixed moment in this run. The value never decreases, so use it for every wait, age,
   * rate, latency and expiry. Like timers, it pauses while the machine is suspended (on Linux).
   */
  monotonicMs(): number;
  /**
   * Runs `task` once, after `delayMs` of monotonic time. With a delay of 0, the task runs in a later event-loop
   * iteration that runs no other zero-delay task. A timer with a positive delay does not keep the process alive.
   */
  after(delayMs: number, task: () => void): Timer;
}

/** Tasks queued by `after(0)` that have not run yet. */
const soon: { task: (() => void) | undefined }[] = [];

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(delayMs, task) {
    if (delayMs <= 0) return runSoon(task);
    const handle = setTimeout(task, delayMs).unref();
    return { cancel: () => clearTimeout(handle) };
  },
};

/**
 * Queues a task. Each event-loop iteration runs only one queued task. With a setImmediate() per task, Node.js would run
 * all pending tasks together, and the steps of several long jobs would add up to one long iteration. Do not call
 * unref() on the immediate: the task would then run only when some other event wakes the loop, which may be seconds
 * later.
 */
function runSoon(task: () => void): Timer {
  const waiting: (typeof soon)[number] = { task };
  if (soon.push(waiting) === 1) setImmediate(runNext);
  return { cancel: () => (waiting.task = undefined) };
}

function runNext(): void {
  const next = soon.shift();
  if (soon.length > 0) setImmediate(runNext);
  if (next?.task === undefined) return;
  next.task();
}

/** Runs `task` every `periodMs` until cancelled. */
export function every(clock: Clock, periodMs: number, task: () => void): Timer {
  let timer = clock.after(periodMs, tick);
  function tick(): void {
    timer = clock.after(periodMs, tick);
    task();
  }
  return { cancel: () => timer.cancel() };
}

/** Wall time in seconds since the epoch, rounded down: the unit of header times. */
export function nowSeconds(clock: Clock): number {
  return Math.floor(clock.nowMs() / 1000);
}
