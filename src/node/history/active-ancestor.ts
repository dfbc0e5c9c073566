import type { BlockNode } from '../../consensus/block-tree.js';
import type { ChainService } from '../core/chain/chain.service.js';

/** Returns the block itself if it is in the active chain, and otherwise the fork point of its branch. */
export function activeAncestor(chain: Pick<ChainService, 'isActive'>, block: BlockNode): BlockNode {
  let ancestor = block;
  while (!chain.isActive(ancestor) && ancestor.parent !== undefined) ancestor = ancestor.parent;
  return ancestor;
}
