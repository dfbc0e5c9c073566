// Replaces node:timers and the global timers. Every timer and every message passes through `runUnlessPaused`, so
// pausing works like SIGSTOP: nothing runs, and nothing is lost.
type Task = (...args: unknown[]) => unknown;

const { setTimeout: startBrowserTimer, clearTimeout: cancelBrowserTimer } = globalThis;
const held: Task[] = [];
let isPaused = false;

export function runUnlessPaused(task: Task): void {
  if (isPaused || held.length > 0) held.push(task);
  else task();
}

export function setPaused(value: boolean): void {
  isPaused = value;
  releaseOne();
}

function releaseOne(): void {
  if (isPaused || held.length === 0) return;
  inNextTurn(releaseOne);
  held.shift()?.();
}

// A message starts a new turn of the event loop at once, whereas browsers delay nested timers by 4 ms.
const nextTurns: Task[] = [];
const { port1, port2 } = new MessageChannel();
port1.addEventListener('message', () => nextTurns.shift()?.());
port1.start();

function inNextTurn(task: Task): void {
  nextTurns.push(task);
  port2.postMessage(undefined);
}

class Timer {
  #task: Task | undefined;
  #id: ReturnType<typeof startBrowserTimer> | undefined;

  constructor(task: Task) {
    this.#task = task;
  }

  /** Without a delay, the task runs in the next turn. */
  start(delayMs?: number): this {
    const run = (): void => runUnlessPaused(() => this.#task?.());
    if (delayMs === undefined) inNextTurn(run);
    else this.#id = startBrowserTimer(run, delayMs);
    return this;
  }

  close(): void {
    this.#task = undefined;
    cancelBrowserTimer(this.#id);
  }

  /** No timer keeps a worker alive. */
  unref(): this {
    return this;
  }
}

export function setTimeout(task: Task, delayMs = 0, ...args: unknown[]): Timer {
  return new Timer(() => task(...args)).start(delayMs);
}

export function setImmediate(task: Task, ...args: unknown[]): Timer {
  return new Timer(() => task(...args)).start();
}

export function setInterval(task: Task, periodMs: number): Timer {
  const timer: Timer = new Timer(() => {
    timer.start(periodMs);
    task();
  });
  return timer.start(periodMs);
}

export function clearTimer(timer: Timer | null | undefined): void {
  timer?.close();
}
