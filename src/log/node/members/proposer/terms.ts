import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';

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

/** How far the rounds have come, and since when. The times are monotonic, and every timeout counts from one of them. */
export interface Progress {
  readonly certified: { readonly hash: Hash; readonly sinceMs: number };
  /** The highest round that is certified, or that a quorum has prepared in or passed. */
  readonly reached: { readonly round: number; readonly sinceMs: number };
  /** The term of the round after the last certificate, and whether a block has been certified in it. */
  readonly term?: { readonly number: number; readonly sinceMs: number; readonly hasBlock: boolean };
}

export const NO_PROGRESS: Progress = {
  certified: { hash: '', sinceMs: 0 },
  reached: { round: 0, sinceMs: 0 },
};

/** @param base undefined while the node lacks the certified block. */
export function progressAfter(before: Progress, base: Base | undefined, round: number, nowMs: number): Progress {
  const reached = round === before.reached.round ? before.reached : { round, sinceMs: nowMs };
  if (base === undefined) return { ...before, reached };
  const { hash } = base.block;
  const number = termOf(base.round + 1, base);
  const isNewBlock = hash !== before.certified.hash;
  const term = number === before.term?.number ? before.term : { number, sinceMs: nowMs, hasBlock: false };
  return {
    certified: isNewBlock ? { hash, sinceMs: nowMs } : before.certified,
    reached,
    term: isNewBlock ? { ...term, hasBlock: true } : term,
  };
}
