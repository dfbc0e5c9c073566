import { expect, it } from 'vitest';
import { sha256 } from '../../../../consensus/hash.js';
import { TILE_WIDTH, appendHashes, leafHashes, pathOf, rootOfPath, treeRoot, type Tiles } from './log-tree.js';

const OLD_LEAF = Buffer.from('old');
const NEW_LEAF = Buffer.from('new');

const join = (left: Buffer, right: Buffer): Buffer => sha256(Buffer.concat([Buffer.of(1), left, right]));

/** Returns the root of 2^depth old leaves. */
function rootOfOld(depth: number): Buffer {
  if (depth === 0) return leafHashes([OLD_LEAF]);
  const half = rootOfOld(depth - 1);
  return join(half, half);
}

/** The tiles of a log of any size in which all leaves are equal, until others are written. */
function tilesOfOldLeaves(): Tiles {
  const written = new Map<string, Buffer>();
  return {
    readTile: (level, number) =>
      written.get(`${level} ${number}`) ?? Buffer.concat(Array<Buffer>(TILE_WIDTH).fill(rootOfOld(8 * level))),
    writeTile: (level, number, hashes) => void written.set(`${level} ${number}`, hashes),
  };
}

it.each([31, 32, 40, 45])('a log grows past 2^%i leaves, and proves the leaves on both sides', (depth) => {
  const tiles = tilesOfOldLeaves();
  appendHashes(tiles, 2 ** depth - 1, leafHashes([NEW_LEAF, NEW_LEAF]));
  let left = leafHashes([NEW_LEAF]);
  for (let below = 0; below < depth; below++) left = join(rootOfOld(below), left);
  const root = join(left, leafHashes([NEW_LEAF]));
  const size = 2 ** depth + 1;
  expect(treeRoot(tiles, size)).toEqual(root);
  for (const index of [size - 2, size - 1]) {
    expect(rootOfPath(NEW_LEAF, index, size, pathOf(tiles, index, size))).toEqual(root);
  }
});
