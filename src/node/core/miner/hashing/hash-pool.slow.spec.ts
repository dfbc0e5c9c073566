import { Writable } from 'node:stream';
import type { Worker } from 'node:worker_threads';
import { pino } from 'pino';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { hash256 } from '../../../../consensus/hash.js';
import { bitsOfDifficulty } from '../../../../consensus/target.js';
import { encodeTarget } from './hasher.js';
import { HashPool, type HashPoolOptions } from './hash-pool.js';

const easy = encodeTarget(bitsOfDifficulty(0));
const hopeless = encodeTarget(bitsOfDifficulty(63));
/** Mining threads have the lowest priority, so on a busy machine they get about a hundredth of a core. */
const DEADLINE = { timeout: 120_000, interval: 2 };

let logged: { msg: string; level: number }[] = [];
const log = pino(
  { level: 'debug' },
  new Writable({
    write(line, _encoding, done) {
      logged.push(JSON.parse(String(line)));
      done();
    },
  }),
);
let pool: HashPool;
const workers: Worker[] = [];
const onWorker = (worker: Worker): void => void workers.push(worker);

async function startPool(options: Partial<HashPoolOptions> = {}): Promise<HashPool> {
  logged = [];
  workers.length = 0;
  process.on('worker', onWorker);
  pool = new HashPool({ threads: 2, log, ...options });
  await pool.start();
  return pool;
}

function headerWith(fill: number): Buffer {
  return Buffer.alloc(80, fill);
}

function hashWith(header: Buffer, nonce: number): string {
  const sealed = Buffer.from(header);
  sealed.writeUInt32LE(nonce, 76);
  return hash256(sealed);
}

async function hashing(): Promise<void> {
  const before = pool.hashesDone;
  await vi.waitFor(() => expect(pool.hashesDone).toBeGreaterThan(before), DEADLINE);
}

afterEach(async () => {
  process.off('worker', onWorker);
  await pool.stop();
});

describe('HashPool', () => {
  it.each([
    { difficulty: 0, maxHashRate: 0, isInline: true },
    { difficulty: 2, maxHashRate: 0, isInline: true },
    { difficulty: 3, maxHashRate: 0, isInline: false },
    { difficulty: 0, maxHashRate: 10, isInline: false },
  ])('searches in the calling thread only for an easy target without a rate limit: %o', async (options) => {
    await startPool({ triesEasyTargets: true, maxHashRate: options.maxHashRate });
    const searching = pool.search(headerWith(1), encodeTarget(bitsOfDifficulty(options.difficulty)));
    // Cancel before any thread can report, so that only a search in the calling thread ends as 'found'.
    pool.cancel();
    const result = await searching;
    expect(result.kind).toBe(options.isInline ? 'found' : 'cancelled');
    if (result.kind !== 'found') return;
    expect(hashWith(headerWith(1), result.nonce).startsWith('0'.repeat(options.difficulty))).toBe(true);
    expect(pool.hashesDone).toBe(result.nonce + 1);
  });

  it.each(['simd', 'scalar', 'crypto'] as const)('finds a nonce with the %s kernel', async (kernel) => {
    await startPool({ kernel });
    for (let round = 0; round < 5; round++) {
      const header = headerWith(round);
      const result = await pool.search(header, encodeTarget(bitsOfDifficulty(3)));
      if (result.kind !== 'found') throw new Error(result.kind);
      expect(hashWith(header, result.nonce)).toMatch(/^000/);
    }
  });

  it('applies one rate limit to all threads together, and follows a change immediately', async () => {
    const LIMIT = 2_000;
    await startPool({ maxHashRate: LIMIT });
    const startedMs = performance.now();
    const search = pool.search(headerWith(1), hopeless);
    await vi.waitFor(() => expect(pool.hashesDone).toBeGreaterThan(LIMIT / 2), DEADLINE);
    const seconds = (performance.now() - startedMs) / 1000;
    // Allow for the initial 50 ms batch, and for another batch that makes up for an overlong wait.
    expect(pool.hashesDone).toBeLessThanOrEqual((seconds + 0.15) * LIMIT);
    pool.limit(1);
    const before = pool.hashesDone;
    pool.limit(0);
    // At LIMIT hashes per second, the pool could not do this many hashes before the deadline.
    const many = (1.5 * LIMIT * DEADLINE.timeout) / 1000;
    await vi.waitFor(() => expect(pool.hashesDone).toBeGreaterThan(before + many), DEADLINE);
    pool.cancel();
    expect(await search).toEqual({ kind: 'cancelled' });
  });

  it('cancels a search immediately while its threads wait', async () => {
    await startPool({ maxHashRate: 1 });
    const search = pool.search(headerWith(2), hopeless);
    await vi.waitFor(() => expect(pool.hashesDone).toBe(2), DEADLINE);
    // Both threads wait now, each for two seconds.
    pool.limit(1_000_000);
    pool.cancel();
    expect(await search).toEqual({ kind: 'cancelled' });
    expect((await pool.search(headerWith(3), easy)).kind).toBe('found');
    pool.limit(1);
    const last = pool.search(headerWith(4), hopeless);
    await pool.stop();
    expect(await last).toEqual({ kind: 'cancelled' });
  });

  it('chooses the SIMD kernel by default', async () => {
    await startPool();
    expect(logged).toEqual([expect.objectContaining({ threads: 2, kernel: 'simd' })]);
  });

  it('cancels immediately, and its threads stop hashing', async () => {
    await startPool();
    const search = pool.search(headerWith(1), hopeless);
    await hashing();
    pool.cancel();
    expect(await search).toEqual({ kind: 'cancelled' });
    // The threads count as stopped once several consecutive polls see the same count.
    let last = -1;
    let still = 0;
    await vi.waitFor(() => {
      still = pool.hashesDone === last ? still + 1 : 0;
      last = pool.hashesDone;
      expect(still).toBeGreaterThan(3);
    }, DEADLINE);
  });

  it('cancels the first search when a second one starts', async () => {
    await startPool();
    const first = pool.search(headerWith(1), hopeless);
    await hashing();
    const second = pool.search(headerWith(2), easy);
    expect(await first).toEqual({ kind: 'cancelled' });
    expect(await second).toMatchObject({ kind: 'found' });
  });

  it('resolves many consecutive searches, each cancelled by the next', async () => {
    await startPool();
    const searches = Array.from({ length: 50 }, (_, i) => pool.search(headerWith(i), hopeless));
    searches.push(pool.search(headerWith(99), easy));
    const kinds = (await Promise.all(searches)).map((result) => result.kind);
    expect(kinds).toEqual([...Array.from({ length: 50 }, () => 'cancelled'), 'found']);
  });

  it('tries every nonce exactly once before it reports exhaustion', async () => {
    await startPool({ threads: 3, nonces: 100_003 });
    expect(await pool.search(headerWith(5), hopeless)).toEqual({ kind: 'exhausted' });
    expect(pool.hashesDone).toBe(100_003);
  });

  it('replaces a crashed thread and resumes from its last position', async () => {
    const nonces = 4_000_000;
    await startPool({ threads: 1, nonces });
    const search = pool.search(headerWith(6), hopeless);
    await hashing();
    await workers[0]!.terminate();
    expect(await search).toEqual({ kind: 'exhausted' });
    expect(workers.length).toBe(2);
    expect(logged).toContainEqual(
      expect.objectContaining({ level: 50, msg: 'Mining thread 0 crashed and was replaced' }),
    );
    // Only the chunk of nonces that the crash interrupted may have been hashed twice.
    expect(pool.hashesDone).toBeGreaterThanOrEqual(nonces);
    expect(pool.hashesDone).toBeLessThan(1.5 * nonces);
  });

  it('fails the search if every thread keeps crashing, and can be started again', async () => {
    // Terminate each thread as soon as it is created, before it has done any work.
    const terminate = (worker: Worker): void => void worker.terminate();
    process.on('worker', terminate);
    try {
      await startPool({ threads: 1 });
      await expect(pool.search(headerWith(7), hopeless)).rejects.toThrow('every mining thread has crashed');
    } finally {
      process.off('worker', terminate);
    }
    expect(workers.length).toBe(4);
    await expect(pool.search(headerWith(7), easy)).rejects.toThrow('no mining thread is running');
    await pool.start();
    expect(await pool.search(headerWith(7), easy)).toMatchObject({ kind: 'found' });
  });

  it('cancels when it is stopped, and can be started again', async () => {
    await startPool();
    const search = pool.search(headerWith(8), hopeless);
    await pool.stop();
    expect(await search).toEqual({ kind: 'cancelled' });
    await pool.start();
    expect(await pool.search(headerWith(8), easy)).toMatchObject({ kind: 'found' });
  });

  it('does not lower the priority of the calling thread', async () => {
    const { getPriority } = await import('node:os');
    const before = getPriority();
    await startPool();
    await pool.search(headerWith(9), easy);
    expect(getPriority()).toBe(before);
  });
});
