/** One lock per name, granted in the order of the calls. A name takes memory only while its lock is held. */
export class NamedLocks {
  readonly #last = new Map<string, Promise<void>>();

  /** Runs `work` with the lock, which is released when `work` ends or calls `release`. */
  async hold<T>(name: string, work: (release: () => void) => Promise<T>): Promise<T> {
    const previous = this.#last.get(name);
    const { promise, resolve: release } = Promise.withResolvers<void>();
    this.#last.set(name, promise);
    try {
      await previous;
      return await work(release);
    } finally {
      release();
      if (this.#last.get(name) === promise) this.#last.delete(name);
    }
  }
}
