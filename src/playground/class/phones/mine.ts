import type { FromMiner, ToMiner } from './messages.js';
import { createScriptHasher, type Hasher } from './script-hasher.js';

/**
 * Target duration of one slice of hashing. It is short because the worker can receive new work only between slices.
 * Interrupting a slice would need shared memory.
 */
const SLICE_MS = 40;
const [MIN_SLICE, MAX_SLICE] = [50, 4_000_000];
/**
 * Least average time between two finds, which keeps them below the room's request limit. The room lowers the target of
 * a phone that does not mine, so after a break almost every slice finds a nonce at once.
 */
const FIND_MS = 150;
const SPEED_MS = 1_000;
const SHOW_MS = 250;
const MEASURE_MS = 200;

/** The exports of src/node/core/miner/kernel/assembly/scan.ts. */
interface Kernel {
  readonly memory: WebAssembly.Memory;
  readonly HEADER: WebAssembly.Global<'i32'>;
  readonly TARGET: WebAssembly.Global<'i32'>;
  setJob(): void;
  scan(start: number, count: number): number;
}

const KERNELS = [
  new URL('../../../node/core/miner/kernel/generated/scan-simd.wasm', import.meta.url),
  new URL('../../../node/core/miner/kernel/generated/scan-scalar.wasm', import.meta.url),
];

async function createHasher(): Promise<Hasher> {
  for (const url of 'WebAssembly' in globalThis ? KERNELS : []) {
    try {
      const { instance } = await WebAssembly.instantiate(await (await fetch(url)).arrayBuffer());
      const kernel = instance.exports as unknown as Kernel;
      const memory = new Uint8Array(kernel.memory.buffer);
      return {
        setJob(header, target) {
          memory.set(header, kernel.HEADER.value);
          memory.set(target, kernel.TARGET.value);
          kernel.setJob();
        },
        scan: (start, count) => kernel.scan(start, count),
      };
    } catch {
      // Fall back from the SIMD kernel to the scalar kernel, and from there to plain JavaScript.
    }
  }
  return createScriptHasher();
}

const postToPage = (message: FromMiner): void => (self as unknown as Worker).postMessage(message, []);
const shown = createScriptHasher();
let hasher: Hasher | undefined;
let job: ToMiner;
let next = 0;
let slice = 500;
let tried = 0;
let sinceMs = 0;
let shownMs = 0;
/** The earliest time for the next find. */
let dueMs = 0;
/** Whether a slice is scheduled. That can outlast the job, so new work must not start a second loop. */
let isRunning = false;

const again = new MessageChannel();
again.port1.addEventListener('message', () => {
  if (job === undefined || hasher === undefined) {
    isRunning = false;
    return;
  }
  const startedMs = performance.now();
  const offset = hasher.scan(next, slice);
  const tries = offset < 0 ? slice : offset + 1;
  let restMs = 0;
  if (offset >= 0) {
    restMs = Math.max(0, dueMs - startedMs);
    dueMs = startedMs + restMs + FIND_MS;
    const nonce = (next + offset) >>> 0;
    postToPage({ kind: 'found', job, nonce, hash: shown.hashOf(nonce) });
  }
  next = (next + tries) >>> 0;
  tried += tries;
  const nowMs = performance.now();
  if (offset < 0) resize(nowMs - startedMs);
  if (nowMs - shownMs > SHOW_MS) {
    postToPage({ kind: 'try', hash: shown.hashOf(next) });
    shownMs = nowMs;
  }
  if (nowMs - sinceMs > SPEED_MS) {
    postToPage({ kind: 'speed', triesPerSecond: (tried * 1_000) / (nowMs - sinceMs) });
    [tried, sinceMs] = [0, nowMs];
  }
  if (restMs > 0) setTimeout(nextSlice, restMs);
  else nextSlice();
});
again.port1.start();

function nextSlice(): void {
  again.port2.postMessage(undefined);
}

function resize(tookMs: number): void {
  slice = Math.min(MAX_SLICE, Math.max(MIN_SLICE, Math.round((slice * SLICE_MS) / Math.max(1, tookMs))));
}

function begin(wanted: ToMiner): void {
  job = wanted;
  if (job === undefined || hasher === undefined) return;
  for (const each of [hasher, shown]) each.setJob(bytesOf(job.header), bytesOf(job.shareTarget));
  // Start at a random nonce, so that reloading the page does not find the same nonces again.
  next = Math.floor(Math.random() * 2 ** 32);
  if (isRunning) return;
  isRunning = true;
  [tried, sinceMs] = [0, performance.now()];
  nextSlice();
}

function bytesOf(hex: string): Uint8Array {
  return Uint8Array.from(hex.match(/../g)!, (pair) => Number.parseInt(pair, 16));
}

/** Measures the hash rate on a dummy header. The room server uses the result to set this phone's first targets. */
function measure(by: Hasher): number {
  by.setJob(new Uint8Array(80), new Uint8Array(32));
  const startedMs = performance.now();
  let tries = 0;
  while (performance.now() - startedMs < MEASURE_MS) {
    const sliceMs = performance.now();
    by.scan(tries, slice);
    tries += slice;
    resize(performance.now() - sliceMs);
  }
  return (tries * 1_000) / (performance.now() - startedMs);
}

// Register the listener before the first await, because a message that arrives without a listener is lost.
let early: ToMiner;
addEventListener('message', ({ data }: MessageEvent<ToMiner>) => {
  if (hasher === undefined) early = data;
  else begin(data);
});
const best = await createHasher();
postToPage({ kind: 'speed', triesPerSecond: measure(best) });
hasher = best;
begin(early);
