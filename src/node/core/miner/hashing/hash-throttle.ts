/**
 * Under a rate limit, hashing runs in batches with waits in between. A batch has as many hashes as the limit allows in
 * this time.
 */
const BATCH_MS = 50;

/**
 * Keeps hashing within a rate limit. If a wait lasts longer than planned, later waits are shortened to make up for the
 * lost time, by at most BATCH_MS in total.
 */
export class HashThrottle {
  /** The time at which the current limit allows the next batch. */
  #dueMs = -Infinity;
  #hashesPerSecond = 0;

  /** Returns how many of the `count` available nonces to try before the next wait, at least one. */
  batchSize(count: number, hashesPerSecond: number): number {
    if (hashesPerSecond === 0) return count;
    return Math.min(count, Math.max(1, Math.floor((hashesPerSecond * BATCH_MS) / 1000)));
  }

  /** Returns the time to wait before the next batch, or 0. A changed limit takes effect immediately. */
  waitMs(nowMs: number, hashesPerSecond: number): number {
    if (hashesPerSecond !== this.#hashesPerSecond) this.#dueMs = -Infinity;
    this.#hashesPerSecond = hashesPerSecond;
    return hashesPerSecond === 0 ? 0 : Math.max(0, this.#dueMs - nowMs);
  }

  /** Records a batch of `hashes` that started at `nowMs`. */
  record(hashes: number, nowMs: number): void {
    if (this.#hashesPerSecond === 0) return;
    this.#dueMs = Math.max(this.#dueMs, nowMs - BATCH_MS) + (hashes / this.#hashesPerSecond) * 1000;
  }
}
