/**
 * A map that evicts the least recently set entry when it is full. It finds that entry with one long-lived iterator. A
 * new iterator for each eviction would have to skip every entry deleted since the last rehash, which would make
 * insertions 40 times slower.
 */
export class BoundedMap<K, V> {
  readonly #entries = new Map<K, V>();
  readonly #capacity: number;
  #oldest: MapIterator<K> | undefined;
  #deletedSinceEviction = 0;

  /** @param capacity maximum number of entries, at least 1. */
  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get size(): number {
    return this.#entries.size;
  }

  has(key: K): boolean {
    return this.#entries.has(key);
  }

  get(key: K): V | undefined {
    return this.#entries.get(key);
  }

  /** Yields the entries, oldest first. */
  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.#entries.entries();
  }

  /**
   * Sets the value and makes the key the newest, even if the key was already present.
   * @returns the evicted key, if any.
   */
  set(key: K, value: V): K | undefined {
    this.delete(key);
    let evicted: K | undefined;
    if (this.#entries.size >= this.#capacity) {
      this.#oldest ??= this.#entries.keys();
      evicted = this.#oldest.next().value!;
      this.#entries.delete(evicted);
      this.#deletedSinceEviction = 0;
    }
    this.#entries.set(key, value);
    return evicted;
  }

  delete(key: K): void {
    // Deletions make the map replace its table, and an iterator keeps every old table alive until it advances.
    if (this.#entries.delete(key) && ++this.#deletedSinceEviction > this.#capacity) this.#oldest = undefined;
  }

  clear(): void {
    this.#entries.clear();
    this.#oldest = undefined;
  }
}
