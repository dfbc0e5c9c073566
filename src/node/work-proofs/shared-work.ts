import { BoundedMap } from '../base/common/limits/bounded-map.js';

interface Run<T> {
  readonly result: Promise<T>;
  readonly end: AbortController;
  callers: number;
}

/** Deduplicates work whose result depends only on its key. Concurrent callers with the same key share one run. */
export class SharedWork<K, T extends object> {
  readonly #running = new Map<K, Run<T>>();
  readonly #done: BoundedMap<K, T>;

  /**
   * @param work computes a result. Its signal is aborted once no caller is waiting.
   * @param kept the number of recent results to cache.
   */
  constructor(
    private readonly work: (key: K, signal: AbortSignal) => Promise<T>,
    kept: number,
  ) {
    this.#done = new BoundedMap(kept);
  }

  /** @throws the error that `work` throws, or the abort reason if the AbortSignal `caller` is aborted. */
  async get(key: K, caller: AbortSignal): Promise<T> {
    caller.throwIfAborted();
    const known = this.#done.get(key);
    if (known !== undefined) return known;
    const left = Promise.withResolvers<never>();
    const leave = (): void => left.reject(caller.reason as Error);
    caller.addEventListener('abort', leave);
    const run = this.#running.get(key) ?? this.#begin(key);
    run.callers += 1;
    try {
      return await Promise.race([run.result, left.promise]);
    } finally {
      caller.removeEventListener('abort', leave);
      run.callers -= 1;
      if (run.callers === 0) {
        this.#running.delete(key);
        run.end.abort();
      }
    }
  }

  #begin(key: K): Run<T> {
    const end = new AbortController();
    const result = this.work(key, end.signal).then((value) => {
      this.#done.set(key, value);
      return value;
    });
    const run = { result, end, callers: 0 };
    this.#running.set(key, run);
    return run;
  }
}
