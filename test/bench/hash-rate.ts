import { createHash, hash, randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { pino } from 'pino';
import { bitsOfDifficulty } from '../../src/consensus/target.js';
import { HashPool } from '../../src/node/core/miner/hashing/hash-pool.js';
import { encodeTarget } from '../../src/node/core/miner/hashing/hasher.js';
import { createKernel, loadKernel, type KernelKind } from '../../src/node/core/miner/kernel/kernel.js';
import { percentile, type Report, type Row } from './report.js';

const ROUNDS = 9;
const ROUND_MS = 200;
const WARM_UP_MS = 500;
const CANCELS = 300;

const easy = encodeTarget(bitsOfDifficulty(0));
const unreachableTarget = encodeTarget(bitsOfDifficulty(63));
const header = randomBytes(80);

/** Tries `count` nonces from `start`. */
type Contender = (start: number, count: number) => void;

function kernel(kind: KernelKind): Contender {
  const loaded = createKernel(loadKernel(kind));
  loaded.setJob(header, unreachableTarget);
  return (start, count) => void loaded.scan(start, count);
}

/** A naive miner that uses only node:crypto. */
function plain(sha256: (bytes: Uint8Array) => Buffer): Contender {
  return (start, count) => {
    for (let nonce = start; nonce < start + count; nonce++) {
      header.writeUInt32LE(nonce, 76);
      if (sha256(sha256(header)).readUInt32LE(28) === 0xffff_ffff) throw new Error('unexpected');
    }
  };
}

/** Returns hashes per second of CPU time, which other processes affect less than wall-clock time. */
function rateOf(scan: Contender, forMs: number): number {
  const before = process.cpuUsage();
  const endMs = performance.now() + forMs;
  let hashes = 0;
  while (performance.now() < endMs) {
    scan(hashes, 4096);
    hashes += 4096;
  }
  const { user, system } = process.cpuUsage(before);
  return (hashes * 1e6) / (user + system);
}

/** Measures the contenders in interleaved rounds, so that a temporary slowdown of the machine affects all equally. */
function measureRates(): Row[] {
  const contenders: Record<string, Contender> = {
    'WASM SIMD kernel': kernel('simd'),
    'WASM scalar kernel': kernel('scalar'),
    'node:crypto kernel': kernel('crypto'),
    'crypto.hash': plain((bytes) => hash('sha256', bytes, 'buffer')),
    'crypto.createHash': plain((bytes) => createHash('sha256').update(bytes).digest()),
  };
  const rates = new Map<string, number[]>();
  for (const [label, scan] of Object.entries(contenders)) {
    rateOf(scan, WARM_UP_MS);
    rates.set(label, []);
  }
  for (let round = 0; round < ROUNDS; round++) {
    for (const [label, scan] of Object.entries(contenders)) rates.get(label)!.push(rateOf(scan, ROUND_MS));
  }
  // The baseline is the fastest method that uses only node:crypto.
  const base = percentile(rates.get('crypto.hash')!, 0.5);
  return [...rates].map(([label, values]) => {
    const value = percentile(values, 0.5);
    return { label, value: Math.round(value), unit: 'hashes per CPU second', ratio: value / base };
  });
}

/**
 * Measures the time from starting a search to its first result, with idle threads and with a search to cancel first.
 */
async function measureCancel(): Promise<Row[]> {
  const threads = Math.max(1, availableParallelism() - 1);
  const pool = new HashPool({ threads, log: pino({ level: 'silent' }) });
  await pool.start();
  const latencies = { idle: [] as number[], busy: [] as number[] };
  for (let round = -10; round < CANCELS; round++) {
    for (const state of ['idle', 'busy'] as const) {
      if (state === 'busy') {
        void pool.search(randomBytes(80), unreachableTarget);
        // Wait until the search has run long enough for its chunks to reach their full length.
        const enough = pool.hashesDone + 50_000 * threads;
        while (pool.hashesDone < enough) await new Promise((resolve) => setTimeout(resolve, 3));
      }
      const startMs = performance.now();
      pool.cancel();
      await pool.search(randomBytes(80), easy);
      if (round >= 0) latencies[state].push(performance.now() - startMs);
    }
  }
  await pool.stop();
  return (['idle', 'busy'] as const).flatMap((state) =>
    ([0.5, 0.99] as const).map((q) => ({
      label: `new search to first result, ${threads} thread(s) ${state}, ${q === 0.5 ? 'median' : 'p99'}`,
      value: Math.round(percentile(latencies[state], q) * 1000) / 1000,
      unit: 'ms',
    })),
  );
}

/** Compares the mining kernels with plain node:crypto, and measures how fast the pool switches to a new header. */
export async function run(): Promise<Report> {
  return { name: 'mining', rows: [...measureRates(), ...(await measureCancel())] };
}
