// Entry point of a mining thread. Node loads this file and its imports outside the bundle, from src or from dist.
// These files therefore import each other as .ts, which the compiler rewrites, and `files` in package.json lists them.
import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { createKernel } from '../kernel/kernel.ts';
import type { HashJob, HashReport, HashWorkerData } from './hash-pool.js';
import { HashThrottle } from './hash-throttle.ts';

/** Target duration of one scan between checks of the job id. It bounds the time spent on a stale header. */
const CHUNK_MS = 1;
const MIN_CHUNK = 64;
const MAX_CHUNK = 2 ** 22;
/**
 * A thread that is waiting because of the rate limit reads the limit again after this long. Otherwise it would miss a
 * change that was signalled just before it began to wait.
 */
const MAX_WAIT_MS = 250;
const LOWEST_PRIORITY = 19;

const { source, control, controlOffset } = workerData as HashWorkerData;
const port = parentPort!;
const kernel = createKernel(source);
const currentJob = new Int32Array(control, 0, 1);
const threadLimit = new BigUint64Array(control, 8, 1);
const throttle = new HashThrottle();
const [hashesDone, progress] = [0, 8].map((offset) => new BigUint64Array(control, controlOffset + offset, 1));
let chunk = 1024;

// Only Linux has per-thread priorities. Elsewhere this would slow down the whole node.
if (process.platform === 'linux') {
  try {
    setPriority(LOWEST_PRIORITY);
  } catch {
    // If this is not permitted, mining runs at the same priority as the rest of the node.
  }
}

port.on('message', run);

function run(job: HashJob): void {
  kernel.setJob(job.header, job.target);
  for (let nonce = job.start; nonce < job.end;) {
    if (Atomics.load(currentJob, 0) !== job.id) return;
    Atomics.store(progress!, 0, (BigInt(job.id) << 32n) | BigInt(nonce));
    const limit = Number(Atomics.load(threadLimit, 0)) / 1000;
    const waitMs = throttle.waitMs(performance.now(), limit);
    if (waitMs > 0) {
      Atomics.wait(currentJob, 0, job.id, Math.min(waitMs, MAX_WAIT_MS));
      continue;
    }
    const count = throttle.batchSize(Math.min(chunk, job.end - nonce), limit);
    const startedMs = performance.now();
    const offset = kernel.scan(nonce, count);
    const elapsedMs = performance.now() - startedMs;
    const hashes = offset < 0 ? count : offset + 1;
    Atomics.add(hashesDone!, 0, BigInt(hashes));
    throttle.record(hashes, startedMs);
    if (offset >= 0) {
      report({ kind: 'found', id: job.id, nonce: nonce + offset });
      return;
    }
    nonce += count;
    if (count === chunk) chunk = nextChunk(elapsedMs);
  }
  report({ kind: 'exhausted', id: job.id });
}

/**
 * Returns how many nonces the next scan should try. Multiples of 64 keep the SIMD lanes full. The number changes
 * gradually, because a single measurement may be an outlier.
 */
function nextChunk(elapsedMs: number): number {
  const factor = Math.min(4, Math.max(0.5, CHUNK_MS / elapsedMs));
  return Math.min(MAX_CHUNK, Math.max(MIN_CHUNK, Math.round((chunk * factor) / MIN_CHUNK) * MIN_CHUNK));
}

function report(message: HashReport): void {
  port.postMessage(message);
}
