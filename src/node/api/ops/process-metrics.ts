import { setInterval } from 'node:timers';
import { Registry, collectDefaultMetrics } from 'prom-client';
import { mirrorCounter } from '../../base/common/mirror-metrics.js';

/**
 * The subset of prom-client's default metrics that dashboards and alerts use. Two more are listed for their side
 * effects: collecting the event-loop lag updates the lag quantiles, and collecting the total heap size updates the used
 * heap size.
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

const POLL_MS = 50;
/** An event-loop delay longer than this counts as a stall. Shorter delays are normal and harmless. */
const STALL_MS = 100;

let processRegistry: Registry | undefined;
let stalledMs = 0;
let hasBegun = false;

/** All nodes in one process share these metrics, because prom-client starts timers for them that cannot be stopped. */
export function registerProcessMetrics(registry: Registry): void {
  if (processRegistry === undefined) {
    processRegistry = new Registry();
    collectDefaultMetrics({ register: processRegistry });
  }
  for (const name of PROCESS_METRICS) {
    // Some metrics are missing on some systems. For example, open files are reported only on Linux.
    const metric = processRegistry.getSingleMetric(name);
    if (metric !== undefined) registry.registerMetric(metric);
  }
  mirrorCounter(
    registry,
    'minichain_event_loop_stalled_seconds_total',
    'Time lost in event-loop iterations that took longer than 0.1 s, during which the node cannot respond.',
    stalledSeconds,
  );
}

/**
 * Returns the total time lost in event-loop iterations longer than 0.1 s, since the first call. Quantiles hide this
 * time, because they give a one-second iteration the same weight as each of the hundred short ones that follow it. Each
 * stall is undercounted by up to 0.05 s.
 */
function stalledSeconds(): number {
  if (!hasBegun) watch();
  return stalledMs / 1000;
}

function watch(): void {
  hasBegun = true;
  let polledMs = performance.now();
  const poll = (): void => {
    const nowMs = performance.now();
    const lateMs = nowMs - polledMs - POLL_MS;
    polledMs = nowMs;
    if (lateMs > STALL_MS) stalledMs += lateMs;
  };
  setInterval(poll, POLL_MS).unref();
}
