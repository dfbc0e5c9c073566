import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { ChainState } from '../tree/chain-state.js';

/** A longer run of blocks from the future is not walked. If the clock is years behind, the run is the whole chain. */
const MAX_WALK = 1_000;

/**
 * Returns the earliest of the recent active blocks whose time is after `latest`. A block is recent if it is among the
 * last `span` blocks, or less than `span` blocks before another such block.
 */
export function firstFromFuture(state: ChainState, latest: number, span: number): BlockNode | undefined {
  const top = state.tip.height;
  let first: number | undefined;
  for (let height = top; height > 0 && height > (first ?? top) - span; height--) {
    if (state.timeAt(height) <= latest) continue;
    if (top - height >= MAX_WALK) return state.nodeAt(firstHeightAfter(state, latest, height));
    first = height;
  }
  return first === undefined ? undefined : state.nodeAt(first);
}

function firstHeightAfter(state: ChainState, time: number, maxHeight: number): number {
  let low = 1;
  for (let high = maxHeight; low < high;) {
    const middle = Math.floor((low + high) / 2);
    if (state.monotonicTimeAt(middle) > time) high = middle;
    else low = middle + 1;
  }
  return low;
}
