/** Lets a command finish the steps that need no waiting, even if its time is up. */
const MIN_REQUEST_MS = 2_000;

/** One time limit that all steps of a command share. */
export class Deadline {
  #endMs: number;

  constructor(readonly totalMs: number) {
    this.#endMs = performance.now() + totalMs;
  }

  get leftMs(): number {
    return Math.max(0, Math.floor(this.#endMs - performance.now()));
  }

  /** Returns the options for a request, whose usual time limit is `maxMs`. */
  request(maxMs = 10_000): { readonly timeoutMs: number } {
    return { timeoutMs: Math.min(maxMs, Math.max(MIN_REQUEST_MS, this.leftMs)) };
  }

  /** Runs local work, such as reading a large file, without counting its time. */
  async excluding<T>(work: () => Promise<T>): Promise<T> {
    const startMs = performance.now();
    try {
      return await work();
    } finally {
      this.#endMs += performance.now() - startMs;
    }
  }
}
