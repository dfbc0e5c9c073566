import { findForkPoint, type BlockNode } from './block-tree.js';

/** The changes that switch the tip. `disconnect` is ordered from the old tip down, `connect` from the fork point up. */
interface ReorgPlan {
  readonly forkPoint: BlockNode;
  readonly disconnect: readonly BlockNode[];
  readonly connect: readonly BlockNode[];
}

/** The tip with more cumulative work wins. On a tie the current tip stays, because it was seen first. */
export function isBetterTip(candidate: BlockNode, tip: BlockNode): boolean {
  return candidate.chainWork > tip.chainWork;
}

export interface ForkRule {
  isBetter(candidate: BlockNode, tip: BlockNode): boolean;
  /**
   * Reports whether the network has agreed on a block that is on the branch of `candidate` but not on that of `tip`.
   * If so, `candidate` may become the tip even if its timestamp is too far in the future.
   */
  isDecided(candidate: BlockNode, tip: BlockNode): boolean;
  /** The highest block that can never be undone, if this rule has such blocks. */
  final(): BlockNode | undefined;
  /** Returns the blocks that may become the tip although they have children. */
  innerCandidates(): BlockNode[];
}

/** Bitcoin's rule. */
export const WORK_DECIDES: ForkRule = {
  isBetter: isBetterTip,
  isDecided: () => false,
  final: () => undefined,
  innerCandidates: () => [],
};

/** Computes the reorganisation from the tip `from` to the tip `to` without applying it. */
export function planReorg(from: BlockNode, to: BlockNode): ReorgPlan {
  const forkPoint = findForkPoint(from, to);
  const branch = (tip: BlockNode): BlockNode[] => {
    const nodes: BlockNode[] = [];
    for (let at = tip; at !== forkPoint; at = at.parent!) nodes.push(at);
    return nodes;
  };
  return { forkPoint, disconnect: branch(from), connect: branch(to).reverse() };
}
