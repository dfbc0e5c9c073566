import { findForkPoint, locatorHeights, type BlockNode } from '../../../consensus/block-tree.js';
import { decodeBlock } from '../../../consensus/block.js';
import type { Hash } from '../../../consensus/codec.js';
import type { RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import { isEntry } from '../../../consensus/transaction.js';
import type { ChainService } from '../../chain/chain.service.js';

/** The effect of a recovery on one node's final blocks. */
export type Losses =
  | { readonly kind: 'none' }
  /** The node lacks its own final block, so it cannot count what is lost. */
  | { readonly kind: 'final-block-missing'; readonly hash: Hash }
  | {
      /**
       * - `dropped`: the blocks leave the chain.
       * - `at-most`: the node lacks the plan's branch, which may contain some or all of the blocks.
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
    // `fork` is the highest locator block that this node has. If the next higher locator block is the child of `fork`,
    // the fork point is certain. Otherwise the real fork point may lie between the two, and fewer blocks may be lost.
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
