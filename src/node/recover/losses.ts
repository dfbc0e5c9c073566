import { findForkPoint, type BlockNode } from '../../consensus/block-tree.js';
import { decodeBlock } from '../../consensus/block.js';
import type { Hash } from '../../consensus/codec.js';
import type { RecoveryStart } from '../../consensus/membership/recovery-plan.js';
import { isEntry } from '../../consensus/transaction.js';
import type { ChainService } from '../chain/chain.service.js';

/** What a recovery does to the final blocks of one node. */
export type Losses =
  | { readonly kind: 'none' }
  /** The node lacks its own final block, so it cannot count what is lost. */
  | { readonly kind: 'final-block-missing'; readonly hash: Hash }
  /** The node lacks the plan's first block, which is higher than its final block and may be on the same branch. */
  | { readonly kind: 'start-missing'; readonly finalHeight: number }
  /** The node lacks the plan's first block, and its own final block cannot be before it. */
  | { readonly kind: 'other-branch'; readonly finalHeight: number }
  /** `dropped` blocks leave the chain. `reopened` ones stay, but have to become final again. */
  | { readonly kind: 'dropped' | 'reopened'; readonly from: number; readonly to: number; readonly entries: number };

export function lossesOf(chain: ChainService, finalHash: Hash, start: RecoveryStart): Losses {
  if (finalHash === start.block.hash) return { kind: 'none' };
  const [final, first] = [chain.node(finalHash), chain.node(start.block.hash)];
  if (final === undefined) return { kind: 'final-block-missing', hash: finalHash };
  if (first === undefined) {
    return { kind: final.height < start.block.height ? 'start-missing' : 'other-branch', finalHeight: final.height };
  }
  if (chain.contains(first, final)) return { kind: 'none' };
  const fork = findForkPoint(first, final);
  const barred = start.kind === 'before' ? chain.node(start.droppedChild) : undefined;
  const isDropped = fork.hash !== first.hash || (barred !== undefined && chain.contains(final, barred));
  const entries = countEntries(chain, fork, final);
  return { kind: isDropped ? 'dropped' : 'reopened', from: fork.height + 1, to: final.height, entries };
}

function countEntries(chain: ChainService, after: BlockNode, last: BlockNode): number {
  let entries = 0;
  for (let block: BlockNode | undefined = last; block && block.height > after.height; block = block.parent) {
    const bytes = chain.getBlockBytes(block.hash);
    if (bytes !== undefined) entries += decodeBlock(bytes).transactions.filter(isEntry).length;
  }
  return entries;
}
