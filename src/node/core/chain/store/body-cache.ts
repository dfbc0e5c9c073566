const MAX_BYTES = 8 * 1024 * 1024;
/** Estimated memory per cached buffer, besides its content. For a small block, it exceeds the content. */
const OVERHEAD_BYTES = 512;

/**
 * An 8 MiB LRU cache of block bodies, keyed by block id. A caller that looks up one entry often looks up neighbouring
 * entries next. The cache holds several bodies because, after a reorganisation, entries that shared a block on one
 * branch can be spread over all blocks of the other.
 */
export class BodyCache {
  /** The cached bodies, least recently used first. */
  readonly #bodies = new Map<number, Buffer>();
  #bytes = 0;

  /** Returns the size of a cached body, or 0 if it is not cached. */
  bytesOf(id: number): number {
    return this.#bodies.get(id)?.length ?? 0;
  }

  get(id: number): Buffer | undefined {
    const body = this.#bodies.get(id);
    if (body === undefined) return undefined;
    this.#bodies.delete(id);
    this.#bodies.set(id, body);
    return body;
  }

  add(id: number, body: Buffer): void {
    this.delete(id);
    this.#bodies.set(id, body);
    this.#bytes += body.length;
    for (const oldest of this.#bodies.keys()) {
      if (this.#bytes + this.#bodies.size * OVERHEAD_BYTES <= MAX_BYTES) break;
      this.delete(oldest);
    }
  }

  delete(id: number): void {
    this.#bytes -= this.bytesOf(id);
    this.#bodies.delete(id);
  }
}
