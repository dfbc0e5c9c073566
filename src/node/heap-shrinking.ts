import { constants, PerformanceObserver, type PerformanceEntry } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

const INTERVAL_MS = 30_000;

/**
 * Makes V8 return unused heap pages to the system. By default V8 does so only in an idle process, so a busy node would
 * keep the memory of its largest backlog. After a split, this saves about a fifth of a member's memory.
 *
 * `--optimize-for-size` stays on only until the main thread's next major collection, because it makes collections twice
 * as slow. Forcing a collection instead would block the event loop for over 100 ms.
 */
export function shrinkHeapPeriodically(intervalMs = INTERVAL_MS): void {
  const collections = new PerformanceObserver((list) => {
    if (!list.getEntries().some(isMajorCollection)) return;
    collections.disconnect();
    setFlagsFromString('--no-optimize-for-size');
    timer.refresh();
  });
  const timer = setTimeout(() => {
    setFlagsFromString('--optimize-for-size');
    collections.observe({ entryTypes: ['gc'] });
  }, intervalMs).unref();
}

function isMajorCollection({ detail }: PerformanceEntry & { readonly detail?: unknown }): boolean {
  return (detail as { readonly kind: number }).kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
