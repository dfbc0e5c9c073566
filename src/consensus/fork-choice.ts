import { findForkPoint, type BlockNode } from './block-tree.js';

/** What has to change to make `to` the tip. Blocks to disconnect from the tip down, to connect from the fork up. */
interface ReorgPlan {
  readonly forkPoint: BlockNode;
  readonly disconnect: readonly BlockNode[];
  readonly connect: readonly BlockNode[];
}

/** Most cumulative work wins; on a tie the present tip, which was seen first, stays. */
export function isBetterTip(candidate: BlockNode, tip: BlockNode): boolean {
  return candidate.chainWork > tip.chainWork;
}

/** Chooses between the ends of two branches. */
export interface ForkRule {
  isBetter(candidate: BlockNode, tip: BlockNode): boolean;
  /** Did the members of the network agree on a block that only `candidate` has? Then its time does not matter. */
  isDecided(candidate: BlockNode, tip: BlockNode): boolean;
  /** The highest block that the members made final; undefined in a network without members. */
  final(): BlockNode | undefined;
}

/** That of a network without members: work alone. */
export const WORK_DECIDES: ForkRule = { isBetter: isBetterTip, isDecided: () => false, final: () => undefined };

/** Proposes the way from the tip `from` to the tip `to`; changes nothing. */
export function planReorg(from: BlockNode, to: BlockNode): ReorgPlan {
  const forkPoint = findForkPoint(from, to);
  const branch = (tip: BlockNode): BlockNode[] => {
    const nodes: BlockNode[] = [];
    for (let at = tip; at !== forkPoint; at = at.parent!) nodes.push(at);
    return nodes;
  };
  return { forkPoint, disconnect: branch(from), connect: branch(to).reverse() };
}
