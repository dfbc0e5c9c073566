// The Merkle tree of RFC 6962 in tiles of 256 hashes (c2sp.org/tlog-tiles). A sequence of hashes is stored as one
// buffer.
import { HASH_BYTES } from '../../../../consensus/codec.js';
import { sha256Into } from '../../../../consensus/hash.js';

export const TILE_WIDTH = 256;
/** Scratch buffers for hash input: the byte 0 followed by a leaf, or the byte 1 followed by two hashes. */
const LEAF = Buffer.alloc(1 + 0xffff);
const PAIR = Buffer.alloc(1 + 2 * HASH_BYTES, 1);

export interface Tiles {
  readTile(level: number, number: number): Buffer;
  /** Stores a tile. The last tile of a level may be partial, and is written again whenever it grows. */
  writeTile(level: number, number: number, hashes: Buffer): void;
}

export function leafHashes(leaves: readonly Uint8Array[]): Buffer {
  const hashes = Buffer.alloc(leaves.length * HASH_BYTES);
  for (const [at, leaf] of leaves.entries()) {
    LEAF.set(leaf, 1);
    sha256Into(new Uint8Array(LEAF.buffer, 0, 1 + leaf.length), hashes, at * HASH_BYTES);
  }
  return hashes;
}

/** Returns the root of a row of hashes whose count is a power of two. */
function joinHashes(...parts: readonly Buffer[]): Buffer {
  const row = Buffer.concat(parts);
  for (let length = row.length; length > HASH_BYTES; length /= 2) {
    for (let at = 0; at < length; at += 2 * HASH_BYTES) {
      row.copy(PAIR, 1, at, at + 2 * HASH_BYTES);
      sha256Into(PAIR, row, at / 2);
    }
  }
  return row.subarray(0, HASH_BYTES);
}

/** Appends hashes to a level that already has `size` hashes. Each full tile adds one hash to the level above. */
export function appendHashes(tiles: Tiles, size: number, hashes: Buffer, level = 0): void {
  const first = Math.floor(size / TILE_WIDTH);
  const kept = (size % TILE_WIDTH) * HASH_BYTES;
  const row = kept === 0 ? hashes : Buffer.concat([tiles.readTile(level, first).subarray(0, kept), hashes]);
  const above: Buffer[] = [];
  for (let at = 0; at < row.length; at += TILE_WIDTH * HASH_BYTES) {
    const tile = row.subarray(at, at + TILE_WIDTH * HASH_BYTES);
    tiles.writeTile(level, first + above.length, tile);
    if (tile.length === TILE_WIDTH * HASH_BYTES) above.push(joinHashes(tile));
  }
  if (above.length > 0) appendHashes(tiles, first, Buffer.concat(above), level + 1);
}

/** Returns the root of the tree with `end` leaves, or of its subtree that begins at leaf `first`. */
export function treeRoot(tiles: Tiles, end: number, first = 0): Buffer {
  const length = end - first;
  const half = powerBelow(length);
  if (length > 1 && length < 2 * half) {
    return joinHashes(treeRoot(tiles, first + half, first), treeRoot(tiles, end, first + half));
  }
  const level = Math.floor((length.toString(2).length - 1) / 8);
  const [at, count] = [first / TILE_WIDTH ** level, length / TILE_WIDTH ** level];
  const start = (at % TILE_WIDTH) * HASH_BYTES;
  return joinHashes(tiles.readTile(level, Math.floor(at / TILE_WIDTH)).subarray(start, start + count * HASH_BYTES));
}

/**
 * Returns the inclusion path of a leaf, from its sibling up to a child of the root.
 * @param roots keeps the roots of subtrees for further calls, because nearby leaves share most of their path.
 */
export function pathOf(tiles: Tiles, index: number, size: number, roots = new Map<string, Buffer>()): Buffer[] {
  return siblingsOf(index, 0, size).map(([first, end]) => {
    const range = `${first} ${end}`;
    if (!roots.has(range)) roots.set(range, treeRoot(tiles, end, first));
    return roots.get(range)!;
  });
}

/**
 * Returns the root that a path leads to, or undefined if the index is out of range or the path has the wrong length.
 */
export function rootOfPath(leaf: Buffer, index: number, size: number, path: readonly Buffer[]): Buffer | undefined {
  const siblings = siblingsOf(index, 0, size);
  if (index >= size || siblings.length !== path.length) return undefined;
  return path.reduce(
    (root, hash, at) => (siblings[at]![0] < index ? joinHashes(hash, root) : joinHashes(root, hash)),
    leafHashes([leaf]),
  );
}

/** Returns the range of leaves below each hash of a path (RFC 6962, section 2.1.1). */
function siblingsOf(index: number, first: number, end: number): [first: number, end: number][] {
  if (end - first <= 1) return [];
  const middle = first + powerBelow(end - first);
  if (index < middle) return [...siblingsOf(index, first, middle), [middle, end]];
  return [...siblingsOf(index, middle, end), [first, middle]];
}

/** Returns the greatest power of two below n, for n >= 2. */
function powerBelow(n: number): number {
  return 2 ** ((n - 1).toString(2).length - 1);
}
