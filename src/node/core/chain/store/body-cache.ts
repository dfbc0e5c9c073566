import { LRUCache } from 'lru-cache';

const MAX_BYTES = 8 * 1024 * 1024;
/** Estimated memory per cached buffer, besides its content. For a small block, it exceeds the content. */
const OVERHEAD_BYTES = 512;

/**
 * An 8 MiB LRU cache of block bodies, keyed by block id. A caller that looks up one entry often looks up neighbouring
 * entries next. The cache holds several bodies because, after a reorganisation, entries that shared a block on one
 * branch can be spread over all blocks of the other.
 */
export class BodyCache extends LRUCache<number, Buffer> {
  constructor() {
    super({ maxSize: MAX_BYTES, sizeCalculation: (body) => body.length + OVERHEAD_BYTES });
  }
}
