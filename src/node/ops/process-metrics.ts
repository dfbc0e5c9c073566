import { setInterval } from 'node:timers';
import { Registry, collectDefaultMetrics } from 'prom-client';
import { mirrorCounter } from '../common/mirror-metrics.js';

/**
 * Of what prom-client can tell of a process: what a dashboard or an alert looks at. Some are here because it reads others
 * off them at a scrape (the lag's quantiles off the lag, the heap in use off its size).
 */
const PROCESS_METRICS = [
  'process_start_time_seconds',
  'process_cpu_user_seconds_total',
  'process_cpu_system_seconds_total',
  'process_cpu_seconds_total',
  'process_resident_memory_bytes',
  'process_open_fds',
  'process_max_fds',
  'nodejs_heap_size_total_bytes',
  'nodejs_heap_size_used_bytes',
  'nodejs_external_memory_bytes',
  'nodejs_eventloop_lag_seconds',
  'nodejs_eventloop_lag_p50_seconds',
  'nodejs_eventloop_lag_p99_seconds',
  'nodejs_eventloop_lag_max_seconds',
  'nodejs_gc_duration_seconds',
];

const LOOK_EVERY_MS = 50;
/** Shorter delays are ordinary work, and trouble nobody. */
const STALL_MS = 100;

let ofProcess: Registry | undefined;
let stalledMs = 0;
let hasBegun = false;

/** All nodes of a process share these metrics: prom-client starts timers for them that nothing can stop. */
export function registerProcessMetrics(registry: Registry): void {
  if (ofProcess === undefined) {
    ofProcess = new Registry();
    collectDefaultMetrics({ register: ofProcess });
  }
  for (const name of PROCESS_METRICS) {
    // Not all systems can tell all of it: open files are known on Linux alone.
    const metric = ofProcess.getSingleMetric(name);
    if (metric !== undefined) registry.registerMetric(metric);
  }
  mirrorCounter(
    registry,
    'minichain_event_loop_stalled_seconds_total',
    'Time lost in turns of the event loop that took longer than 0.1 s; the node answers nobody meanwhile.',
    stalledSeconds,
  );
}

/**
 * How long this process could do nothing else because single turns of its event loop took longer than 0.1 s, since the first
 * call. A quantile of turns hides this time: a turn of a second counts as much there as one of the hundred short ones after it.
 * Each stall counts up to 0.05 s too little.
 */
function stalledSeconds(): number {
  if (!hasBegun) watch();
  return stalledMs / 1000;
}

function watch(): void {
  hasBegun = true;
  let lookedMs = performance.now();
  const look = (): void => {
    const nowMs = performance.now();
    const lateMs = nowMs - lookedMs - LOOK_EVERY_MS;
    lookedMs = nowMs;
    if (lateMs > STALL_MS) stalledMs += lateMs;
  };
  setInterval(look, LOOK_EVERY_MS).unref();
}
