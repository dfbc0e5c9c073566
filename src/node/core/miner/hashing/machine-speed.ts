import { availableParallelism } from 'node:os';
import { createKernel, loadKernel } from '../kernel/kernel.js';

/**
 * How long the speed measurement runs. This is long enough to compile and warm up the fastest kernel, and short enough
 * not to delay other work.
 */
const MEASURE_MS = 8;
const BURST_NONCES = 512;

let measured: number | undefined;

/**
 * Returns this machine's hashes per second on all cores: the best of many short bursts on one core, times the number of
 * cores. The result is measured once. The miner's own rate is unsuitable, because the miner may be throttled and is
 * mostly idle.
 */
export function machineSpeed(): number {
  return (measured ??= Math.round(measureCore() * availableParallelism()));
}

function measureCore(): number {
  const kernel = createKernel(loadKernel());
  // A target of zero is never met, so every scan runs to its end.
  kernel.setJob(Buffer.alloc(80), Buffer.alloc(32));
  const endMs = performance.now() + MEASURE_MS;
  let minMs = Infinity;
  for (let nonce = 0, startMs = performance.now(); startMs < endMs; nonce += BURST_NONCES) {
    kernel.scan(nonce, BURST_NONCES);
    const nowMs = performance.now();
    minMs = Math.min(minMs, nowMs - startMs);
    startMs = nowMs;
  }
  return (BURST_NONCES / minMs) * 1_000;
}
