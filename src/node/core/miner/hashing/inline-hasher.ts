import { systemClock, type Clock, type Timer } from '../../../base/common/time/clock.js';
import { NONCE_COUNT } from '../nonce-loop.js';
import { HashThrottle } from './hash-throttle.js';
import type { Hasher, SearchResult } from './hasher.js';
import { createKernel, type Kernel, type KernelSource } from '../kernel/kernel.js';

/**
 * The number of nonces to try before yielding to the event loop. They take about 2 ms, which is short enough not to
 * delay the thread's other work.
 */
const SLICE_NONCES = 512;

interface InlineHasherOptions {
  /** The number of nonces to try before a header counts as exhausted. */
  readonly nonces?: number;
  readonly clock?: Clock;
  /** See Hasher.limit. */
  readonly maxHashRate?: number;
  /** By default the plain loop. */
  readonly kernel?: KernelSource;
}

/**
 * Searches in the calling thread, and yields to the event loop after each slice of SLICE_NONCES nonces. Used for
 * `threads = 0` and in simulations. It starts at nonce 0, so the same header always gives the same nonce. Without a rate
 * limit it reads no clock, and a nonce in the first slice is found within a microtask.
 */
export class InlineHasher implements Hasher {
  readonly #kernel: Kernel;
  readonly #nonces: number;
  readonly #clock: Clock;
  readonly #throttle = new HashThrottle();
  #hashesPerSecond: number;
  /** Resumes a search that is waiting because of the rate limit. */
  #resume: (() => void) | undefined;
  #hashesDone = 0;
  #cancelCurrent: (() => void) | undefined;

  constructor(options: InlineHasherOptions = {}) {
    this.#kernel = createKernel(options.kernel ?? { kind: 'crypto' });
    this.#nonces = options.nonces ?? NONCE_COUNT;
    this.#clock = options.clock ?? systemClock;
    this.#hashesPerSecond = options.maxHashRate ?? 0;
  }

  get hashesDone(): number {
    return this.#hashesDone;
  }

  async start(): Promise<void> {}

  limit(hashesPerSecond: number): void {
    this.#hashesPerSecond = hashesPerSecond;
    this.#resume?.();
  }

  search(header: Buffer, target: Buffer): Promise<SearchResult> {
    this.cancel();
    this.#kernel.setJob(header, target);
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      const finish = (result: SearchResult): void => {
        timer?.cancel();
        this.#resume = undefined;
        this.#cancelCurrent = undefined;
        resolve(result);
      };
      let cancelled = false;
      this.#cancelCurrent = () => {
        cancelled = true;
        finish({ kind: 'cancelled' });
      };
      const wait = (start: number, waitMs: number): void => {
        this.#resume = () => {
          timer?.cancel();
          this.#resume = undefined;
          slice(start);
        };
        timer = this.#clock.after(waitMs, this.#resume);
      };
      const slice = (start: number): void => {
        if (cancelled) return;
        const limit = this.#hashesPerSecond;
        const nowMs = limit === 0 ? 0 : this.#clock.monotonicMs();
        const waitMs = this.#throttle.waitMs(nowMs, limit);
        if (waitMs > 0) return wait(start, waitMs);
        const count = this.#throttle.batchSize(Math.min(SLICE_NONCES, this.#nonces - start), limit);
        const offset = this.#kernel.scan(start, count);
        const hashes = offset < 0 ? count : offset + 1;
        this.#hashesDone += hashes;
        this.#throttle.record(hashes, nowMs);
        if (offset >= 0) finish({ kind: 'found', nonce: start + offset });
        else if (start + count >= this.#nonces) finish({ kind: 'exhausted' });
        else setImmediate(slice, start + count);
      };
      slice(0);
    });
  }

  cancel(): void {
    this.#cancelCurrent?.();
  }

  async stop(): Promise<void> {
    this.cancel();
  }
}
