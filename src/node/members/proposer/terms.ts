import type { BlockNode } from '../../../consensus/block-tree.js';

/** The block that the members have certified last, and the round in which they did. */
export interface Base {
  readonly block: BlockNode;
  readonly round: number;
}

/**
 * Returns the term to which a round after `base` belongs. A round that certifies a new block adds one to both the round
 * and the height, so the term goes on. Any other round adds one to the round only, and starts the next term.
 */
export function termOf(round: number, base: Base): number {
  return round - base.block.height;
}

/** @param names the members in sorted order. */
export function proposerOf(term: number, names: readonly string[]): string | undefined {
  return names.at(term % names.length);
}
