import { findForkPoint, locatorHeights, type BlockNode } from '../../../consensus/block-tree.js';
import { decodeBlock } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';
import type { RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import { isEntry } from '../../../consensus/transaction.js';
import type { ChainService } from '../../core/chain/chain.service.js';

export type Losses =
  | { readonly kind: 'none' }
  /** The node does not have the block that it recorded as final, so it cannot count the lost blocks. */
  | { readonly kind: 'final-block-missing'; readonly hash: Hash }
  | {
      /**
       * What happens to the final blocks at heights `from` to `to`:
       * - `dropped`: the blocks leave the chain.
       * - `at-most`: the node lacks the plan's branch, which may contain some or all of the blocks. Only the others
       *   leave the chain.
       * - `reopened`: the blocks stay, but have to become final again.
       */
      readonly kind: 'dropped' | 'at-most' | 'reopened';
      readonly from: number;
      readonly to: number;
      readonly entries: number;
    };

export function lossesOf(chain: ChainService, finalHash: Hash, start: RecoveryStart): Losses {
  const { hash, height, locator } = start.block;
  if (finalHash === hash) return { kind: 'none' };
  const final = chain.node(finalHash);
  if (final === undefined) return { kind: 'final-block-missing', hash: finalHash };
  const [stored = chain.genesis] = [hash, ...locator].flatMap((known) => chain.node(known) ?? []);
  if (chain.contains(stored, final)) return { kind: 'none' };
  const fork = findForkPoint(stored, final);
  const range = { from: fork.height + 1, to: final.height, entries: countEntries(chain, fork, final) };
  if (fork.hash !== stored.hash) return { kind: 'dropped', ...range };
  if (stored.hash !== hash) {
    // This node lacks the plan's start block. Of the ancestors listed in that block's locator, `fork` is the highest
    // one that this node has. If the next higher ancestor in the locator is the child of `fork`, the fork point is
    // certain. Otherwise the real fork point may lie between the two, and fewer blocks may be lost.
    return { kind: locatorHeights(height).includes(fork.height + 1) ? 'dropped' : 'at-most', ...range };
  }
  const barred = start.kind === 'before' ? chain.node(start.droppedChild) : undefined;
  return { kind: barred !== undefined && chain.contains(final, barred) ? 'dropped' : 'reopened', ...range };
}

function countEntries(chain: ChainService, after: BlockNode, last: BlockNode): number {
  let entries = 0;
  for (let block: BlockNode | undefined = last; block && block.height > after.height; block = block.parent) {
    const bytes = chain.getBlockBytes(block.hash);
    if (bytes !== undefined) entries += decodeBlock(bytes).transactions.filter(isEntry).length;
  }
  return entries;
}
