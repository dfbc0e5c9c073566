import { Worker } from 'node:worker_threads';
import type { Logger } from '../../../base/common/logging/logger.js';
import { NONCE_COUNT } from '../nonce-loop.js';
import type { Hasher, SearchResult } from './hasher.js';
import { createKernel, loadKernel, type Kernel, type KernelKind, type KernelSource } from '../kernel/kernel.js';

/** The data that a mining thread receives at startup. */
export interface HashWorkerData {
  readonly source: KernelSource;
  /**
   * Shared memory. Its first cache line is common to all threads, and each thread has one more line of its own. The
   * common line has the current job id at offset 0 (i32, 0 = none), and the per-thread rate limit in thousandths of a
   * hash per second at offset 8 (u64, 0 = none). Threads that wait on the job id are woken when either value changes.
   */
  readonly control: SharedArrayBuffer;
  /**
   * Offset of this thread's two u64 counters in `control`. The first is the number of hashes done. The second is the
   * thread's position: `(job id << 32) | first nonce of the current chunk`.
   */
  readonly controlOffset: number;
}

/**
 * One thread's share of a search: the nonces start..end-1. The thread drops the job when the job id in `control`
 * changes.
 */
export interface HashJob {
  readonly id: number;
  readonly header: Uint8Array;
  readonly target: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** A thread's result for a job that was not cancelled. */
export type HashReport =
  | { readonly kind: 'found'; readonly id: number; readonly nonce: number }
  | { readonly kind: 'exhausted'; readonly id: number };

export interface HashPoolOptions {
  readonly threads: number;
  readonly log: Logger;
  /** The kernel to use; by default the fastest that this machine can run. */
  readonly kernel?: KernelKind;
  /** How many nonces a header has before it counts as exhausted; default 2^32. */
  readonly nonces?: number;
  /** See Hasher.limit; default 0. */
  readonly maxHashRate?: number;
  /** If true, the calling thread tries an easy target itself, which is faster than a round trip to a worker thread. */
  readonly triesEasyTargets?: boolean;
}

interface Thread {
  readonly index: number;
  worker: Worker;
  /** How many times in a row the worker has crashed before it finished hashing a chunk of nonces. */
  crashes: number;
  /** The value of the hash counter when the current worker was started. */
  hashesAtStart: bigint;
}

interface PoolSearch {
  readonly id: number;
  readonly header: Uint8Array;
  readonly target: Uint8Array;
  /** The nonce range of each thread that has not reported yet. */
  readonly ranges: Map<Thread, { readonly start: number; readonly end: number }>;
  readonly resolve: (result: SearchResult) => void;
  readonly reject: (error: Error) => void;
}

const CACHE_LINE_BYTES = 64;
const LIMIT_OFFSET = 8;
const MAX_JOB_ID = 0x7fff_ffff;
const MAX_CRASHES = 3;
/**
 * A target is easy if its top 16 bits are at least this value. Meeting such a target takes at most 1,024 hashes on
 * average, which is well under a millisecond.
 */
const MIN_EASY_TARGET = 0x40;
const EASY_NONCES = 8_192;

/**
 * Searches with worker threads, each on its own range of nonces. A job is cancelled by changing one word of shared
 * memory, which the threads poll about every millisecond. A crashed thread is replaced, and the new thread resumes
 * where the crashed one stopped.
 */
export class HashPool implements Hasher {
  readonly #options: HashPoolOptions;
  readonly #control: SharedArrayBuffer;
  readonly #currentJob: Int32Array<SharedArrayBuffer>;
  readonly #threadLimit: BigUint64Array<SharedArrayBuffer>;
  #hashesPerSecond: number;
  #source: KernelSource | undefined;
  #threads: Thread[] = [];
  #search: PoolSearch | undefined;
  #lastJobId = 0;
  #ownKernel: Kernel | undefined;
  #ownHashes = 0;

  constructor(options: HashPoolOptions) {
    this.#options = options;
    this.#control = new SharedArrayBuffer(CACHE_LINE_BYTES * (options.threads + 1));
    this.#currentJob = new Int32Array(this.#control, 0, 1);
    this.#threadLimit = new BigUint64Array(this.#control, LIMIT_OFFSET, 1);
    this.#hashesPerSecond = options.maxHashRate ?? 0;
  }

  get hashesDone(): number {
    let sum = 0n;
    for (let index = 0; index < this.#options.threads; index++) sum += this.#counter(index, 0);
    return Number(sum) + this.#ownHashes;
  }

  async start(): Promise<void> {
    if (this.#threads.length > 0) return;
    const { threads, kernel, log } = this.#options;
    this.#source ??= loadKernel(kernel);
    if (this.#source.kind === 'crypto' && kernel === undefined) {
      log.warn('Mining with node:crypto, about 15 times slower: this machine runs no WebAssembly kernel');
    }
    for (let index = 0; index < threads; index++) {
      const thread = { index, worker: this.#spawn(index), crashes: 0, hashesAtStart: this.#counter(index, 0) };
      this.#threads.push(thread);
      this.#listen(thread);
    }
    this.#shareLimit();
    log.debug({ threads, kernel: this.#source.kind }, `Started ${threads} mining threads`);
  }

  limit(hashesPerSecond: number): void {
    this.#hashesPerSecond = hashesPerSecond;
    this.#shareLimit();
  }

  search(header: Buffer, target: Buffer): Promise<SearchResult> {
    this.cancel();
    if (this.#threads.length === 0) return Promise.reject(new Error('no mining thread is running'));
    const nonce = this.#tryEasyTarget(header, target);
    if (nonce !== undefined) return Promise.resolve({ kind: 'found', nonce });
    this.#lastJobId = (this.#lastJobId % MAX_JOB_ID) + 1;
    const id = this.#lastJobId;
    const nonces = this.#options.nonces ?? NONCE_COUNT;
    const boundary = (part: number): number => Math.floor((nonces * part) / this.#threads.length);
    const ranges = new Map(this.#threads.map((thread, i) => [thread, { start: boundary(i), end: boundary(i + 1) }]));
    return new Promise((resolve, reject) => {
      // Copy the bytes, because posting a view of Node's buffer pool would clone the whole pool.
      this.#search = { id, header: Uint8Array.from(header), target: Uint8Array.from(target), ranges, resolve, reject };
      this.#announce(id);
      for (const thread of this.#threads) this.#post(thread, this.#search);
    });
  }

  cancel(): void {
    this.#endSearch()?.resolve({ kind: 'cancelled' });
  }

  async stop(): Promise<void> {
    this.cancel();
    const threads = this.#threads;
    this.#threads = [];
    await Promise.all(threads.map((thread) => thread.worker.terminate()));
  }

  #tryEasyTarget(header: Buffer, target: Buffer): number | undefined {
    const isEasy = target.readUInt16LE(30) >= MIN_EASY_TARGET;
    if (this.#options.triesEasyTargets !== true || !isEasy || this.#hashesPerSecond > 0) return undefined;
    this.#ownKernel ??= createKernel(this.#source!);
    this.#ownKernel.setJob(header, target);
    const nonce = this.#ownKernel.scan(0, EASY_NONCES);
    this.#ownHashes += nonce < 0 ? EASY_NONCES : nonce + 1;
    return nonce < 0 ? undefined : nonce;
  }

  #spawn(index: number): Worker {
    // The extension is .ts under a test runner, and .js in dist.
    const extension = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
    const workerData: HashWorkerData = {
      source: this.#source!,
      control: this.#control,
      controlOffset: CACHE_LINE_BYTES * (index + 1),
    };
    return new Worker(new URL(`./hash-worker${extension}`, import.meta.url), { workerData, name: `miner-${index}` });
  }

  #listen(thread: Thread): void {
    const { worker } = thread;
    let cause: unknown;
    worker.on('message', (report: HashReport) => this.#onReport(thread, report));
    worker.on('error', (error) => {
      cause = error;
    });
    worker.once('exit', (code) => {
      if (this.#threads.includes(thread)) this.#onCrash(thread, cause ?? new Error(`exit code ${code}`));
    });
  }

  #post(thread: Thread, search: PoolSearch): void {
    const range = search.ranges.get(thread);
    if (range === undefined) return;
    const job: HashJob = { id: search.id, header: search.header, target: search.target, ...range };
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    thread.worker.postMessage(job);
  }

  #onReport(thread: Thread, report: HashReport): void {
    const search = this.#search;
    if (report.id !== search?.id) return;
    if (report.kind === 'found') this.#endSearch()?.resolve({ kind: 'found', nonce: report.nonce });
    else this.#finishRange(thread, search);
  }

  #finishRange(thread: Thread, search: PoolSearch): void {
    search.ranges.delete(thread);
    if (search.ranges.size === 0) this.#endSearch()?.resolve({ kind: 'exhausted' });
  }

  #onCrash(thread: Thread, error: unknown): void {
    const { log } = this.#options;
    const hashes = this.#counter(thread.index, 0);
    thread.crashes = hashes > thread.hashesAtStart ? 1 : thread.crashes + 1;
    if (thread.crashes > MAX_CRASHES) {
      log.error({ err: error, thread: thread.index }, `Gave up on mining thread ${thread.index}, which keeps crashing`);
      this.#removeThread(thread);
      return;
    }
    log.error({ err: error, thread: thread.index }, `Mining thread ${thread.index} crashed and was replaced`);
    thread.hashesAtStart = hashes;
    thread.worker = this.#spawn(thread.index);
    this.#listen(thread);
    const search = this.#search;
    const range = search?.ranges.get(thread);
    if (search === undefined || range === undefined) return;
    const progress = this.#counter(thread.index, 8);
    // Resume only from progress in this job. If the thread crashed before its first chunk, the recorded progress still
    // belongs to an earlier job.
    if (progress >> 32n === BigInt(search.id)) {
      search.ranges.set(thread, { ...range, start: Number(progress & 0xffff_ffffn) });
    }
    this.#post(thread, search);
  }

  /**
   * Removes a thread that keeps crashing. If none is left, the search fails and the next start() creates all threads
   * again.
   */
  #removeThread(thread: Thread): void {
    this.#threads = this.#threads.filter((other) => other !== thread);
    this.#shareLimit();
    if (this.#threads.length === 0) {
      this.#endSearch()?.reject(new Error('every mining thread has crashed'));
    } else if (this.#search !== undefined) {
      this.#finishRange(thread, this.#search);
    }
  }

  /** Stops the threads' current job and returns the search. The caller must resolve or reject its promise. */
  #endSearch(): PoolSearch | undefined {
    const search = this.#search;
    this.#search = undefined;
    this.#announce(0);
    return search;
  }

  /** Publishes the job id and wakes any threads that are waiting because of the rate limit. */
  #announce(jobId: number): void {
    Atomics.store(this.#currentJob, 0, jobId);
    Atomics.notify(this.#currentJob, 0);
  }

  #shareLimit(): void {
    const milli = (this.#hashesPerSecond * 1000) / Math.max(1, this.#threads.length);
    Atomics.store(this.#threadLimit, 0, BigInt(Math.ceil(milli)));
    Atomics.notify(this.#currentJob, 0);
  }

  #counter(index: number, offset: number): bigint {
    const word = new BigUint64Array(this.#control, CACHE_LINE_BYTES * (index + 1) + offset, 1);
    return Atomics.load(word, 0);
  }
}
