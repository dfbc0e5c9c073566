// Prometheus cannot compare hashes, and a hash or a height in a label would create a series for every block. So a fixed
// set of series holds one number for each of some blocks, and a query finds a fork as two numbers with the same height.
import type { BlockNode } from '../../../../consensus/block-tree.js';

/**
 * Each ring holds the newest blocks whose height is a multiple of `step`. The first ring shows every fork whose tips
 * are less than 64 blocks apart. The others keep a long, uneven fork visible.
 */
const RINGS = [
  { step: 1, slots: 64 },
  { step: 16, slots: 16 },
  { step: 256, slots: 16 },
];
/** A mark is the height, followed by six decimal digits from the hash. The dashboards divide by the same number. */
const HASH_VALUES = 1e6;

export interface BlockMark {
  readonly step: number;
  readonly slot: number;
  readonly value: number;
}

export function* blockMarks(tipHeight: number, nodeAt: (height: number) => BlockNode | undefined): Iterable<BlockMark> {
  for (const { step, slots } of RINGS) {
    const newest = Math.floor(tipHeight / step);
    for (let index = Math.max(0, newest - slots + 1); index <= newest; index++) {
      const block = nodeAt(index * step)!;
      yield { step, slot: index % slots, value: block.height * HASH_VALUES + (fingerprint(block) % HASH_VALUES) };
    }
  }
}

/** Returns the last 48 bits of the hash. A Prometheus sample is a double, which represents at most 53 bits exactly. */
export function fingerprint({ hash }: Pick<BlockNode, 'hash'>): number {
  return Number.parseInt(hash.slice(-12), 16);
}
