// After each major collection, V8 lets the heap grow by a percentage of the live data before it starts the next one.
import { performance } from 'node:perf_hooks';
import { cachedDataVersionTag, getHeapStatistics, setFlagsFromString } from 'node:v8';

const LOW_PERCENT = 30;
const HIGH_PERCENT = 150;
/** Extra growth aims at no more than this size, so that a node with a full mempool still fits in 512 MiB. */
const BUSY_HEAP_BYTES = 160 * 2 ** 20;
/** A process is busy if its event loop works for at least this share of the time. */
const BUSY_UTILIZATION = 0.25;
const INTERVAL_MS = 1_000;
/** V8 chooses the percentage itself. */
const DEFAULT_PERCENT = 0;
/** Changes with V8's flags. */
const INITIAL_TAG = cachedDataVersionTag();

/**
 * Limits heap growth, which saves about a sixth of a node's peak memory under a backlog. By default V8 lets the heap
 * grow to several times the live data. Call this only after the modules are loaded. Once a V8 flag has changed, V8
 * rejects Node's precompiled code, so each built-in module that is loaded later must be compiled again.
 */
export function limitHeapGrowth(): void {
  setGrowth(LOW_PERCENT);
}

/** Lifts the limit while `work` runs, because V8 accepts saved code only under the flags with which it was saved. */
export function withInitialFlags<T>(work: () => T): T {
  if (cachedDataVersionTag() === INITIAL_TAG) return work();
  setGrowth(DEFAULT_PERCENT);
  try {
    return work();
  } finally {
    setGrowth(LOW_PERCENT);
  }
}

/**
 * Lets a small heap grow further while the process is busy. At the low percentage, a busy node spends about a fifth of
 * its CPU time on major collections. An idle node would gain nothing, and would slowly fill the room with garbage.
 */
export function growHeapUnderLoad(): void {
  let before = performance.eventLoopUtilization();
  const timer = setTimeout(() => {
    const now = performance.eventLoopUtilization();
    const isBusy = performance.eventLoopUtilization(now, before).utilization >= BUSY_UTILIZATION;
    before = now;
    setGrowth(isBusy ? busyPercent() : LOW_PERCENT);
    timer.refresh();
  }, INTERVAL_MS).unref();
}

function busyPercent(): number {
  // The live data is unknown until the next collection, so assume that the heap has no garbage.
  const percent = Math.floor(100 * (BUSY_HEAP_BYTES / getHeapStatistics().used_heap_size - 1));
  return Math.min(Math.max(percent, LOW_PERCENT), HIGH_PERCENT);
}

function setGrowth(percent: number): void {
  const isSetByUser = process.execArgv.some((flag) => /^--heap[-_]growing[-_]percent/.test(flag));
  if (!isSetByUser) setFlagsFromString(`--heap-growing-percent=${percent}`);
}
