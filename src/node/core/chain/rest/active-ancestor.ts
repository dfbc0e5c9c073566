import { ancestorAt, type BlockNode } from '../../../../consensus/block-tree.js';
import type { ChainService } from '../chain.service.js';

/**
 * Returns the block itself if it is in the active chain, and otherwise the fork point of its branch. The search doubles
 * its step each time, because a recovery can undo millions of blocks.
 */
export function activeAncestor(chain: Pick<ChainService, 'isActive'>, block: BlockNode): BlockNode {
  if (chain.isActive(block)) return block;
  let undone = block;
  for (let stride = 1; ;) {
    const lower = ancestorAt(undone, Math.max(0, undone.height - stride))!;
    if (lower.height > 0 && !chain.isActive(lower)) {
      undone = lower;
      stride *= 2;
    } else if (stride === 1) return lower;
    else stride = 1;
  }
}

/** Returns the blocks from height `first` to before `end` on the branch of `tip`, whether or not it is still active. */
export function blocksOfBranch(
  chain: Pick<ChainService, 'isActive' | 'nodeAt'>,
  tip: BlockNode,
  first: number,
  end: number,
): BlockNode[] {
  const fork = activeAncestor(chain, tip);
  const blocks: BlockNode[] = [];
  for (let [height, above] = [end - 1, tip]; height >= first; height--) {
    above = (height <= fork.height ? chain.nodeAt(height) : ancestorAt(above, height))!;
    blocks.push(above);
  }
  return blocks.reverse();
}
