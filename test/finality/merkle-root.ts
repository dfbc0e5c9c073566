import { createHash } from 'node:crypto';

export function sha256(...parts: readonly Uint8Array[]): Buffer {
  return createHash('sha256').update(Buffer.concat(parts)).digest();
}

/**
 * Returns a function that computes the RFC 6962 root of the first `size` leaves, for sizes from 1 to `leaves.length`.
 * It shares no code with the node's tiled tree, so that a bug there cannot hide itself.
 */
export function prefixRoots(leaves: readonly Buffer[]): (size: number) => Buffer {
  const cache = new Map<string, Buffer>();
  function rootOf(start: number, end: number): Buffer {
    const key = `${start}-${end}`;
    const root = cache.get(key) ?? compute(start, end);
    cache.set(key, root);
    return root;
  }
  function compute(start: number, end: number): Buffer {
    if (end - start <= 1) return sha256(Buffer.of(0), ...leaves.slice(start, end));
    let leftSize = 1;
    while (2 * leftSize < end - start) leftSize *= 2;
    return sha256(Buffer.of(1), rootOf(start, start + leftSize), rootOf(start + leftSize, end));
  }
  return (size) => rootOf(0, size);
}
