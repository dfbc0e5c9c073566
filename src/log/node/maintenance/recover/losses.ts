import { setImmediate as nextTurn } from 'node:timers/promises';
import { count, percent } from '../../../../common/text/words.js';
import { ancestorAt, locatorHeights, type BlockNode } from '../../../../consensus/block-tree.js';
import { decodeBlock } from '../../../../consensus/block.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import { isEntry } from '../../../../consensus/transaction.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { LoadingReport } from '../../../../node/core/chain/loading/load-incrementally.js';

/** Block nodes can be collected only between event-loop iterations, so each iteration visits at most this many. */
const SLICE_BLOCKS = 256;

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

export async function lossesOf(
  chain: ChainService,
  finalHash: Hash,
  start: RecoveryStart,
  report?: LoadingReport,
): Promise<Losses> {
  const { hash, height, locator } = start.block;
  if (finalHash === hash) return { kind: 'none' };
  const final = chain.node(finalHash);
  if (final === undefined) return { kind: 'final-block-missing', hash: finalHash };
  const [stored = chain.genesis] = [hash, ...locator].flatMap((known) => chain.node(known) ?? []);
  if (chain.contains(stored, final)) return { kind: 'none' };
  const fork = bisectForkPoint(stored, final);
  const range = { from: fork.height + 1, to: final.height, entries: await countEntries(chain, fork, final, report) };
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

/** Finds the last common ancestor by bisection, which needs only a few nodes however far back that ancestor is. */
function bisectForkPoint(one: BlockNode, other: BlockNode): BlockNode {
  const top = Math.min(one.height, other.height);
  let [left, right] = [ancestorOf(one, top), ancestorOf(other, top)];
  if (left.hash === right.hash) return left;
  for (let shared = 0; left.height > shared + 1;) {
    const middle = Math.floor((shared + left.height) / 2);
    const [lowerLeft, lowerRight] = [ancestorOf(left, middle), ancestorOf(right, middle)];
    if (lowerLeft.hash === lowerRight.hash) shared = middle;
    else [left, right] = [lowerLeft, lowerRight];
  }
  return ancestorOf(left, left.height - 1);
}

function ancestorOf(block: BlockNode, height: number): BlockNode {
  const ancestor = ancestorAt(block, height);
  if (ancestor === undefined) throw new Error(`block ${block.hash} has no ancestor at height ${height}`);
  return ancestor;
}

async function countEntries(
  chain: ChainService,
  after: BlockNode,
  last: BlockNode,
  report: LoadingReport | undefined,
): Promise<number> {
  const total = last.height - after.height;
  let entries = 0;
  for (let block = last, done = 1; done <= total; block = ancestorOf(block, block.height - 1), done++) {
    const bytes = chain.blocks.bytesOf(block.hash);
    if (bytes !== undefined) entries += decodeBlock(bytes).transactions.filter(isEntry).length;
    if (done % SLICE_BLOCKS !== 0) continue;
    report?.(`Counting the affected entries: ${percent(done / total)}, ${count(done)} of ${count(total)} blocks`);
    await nextTurn();
  }
  await report?.(undefined);
  return entries;
}
