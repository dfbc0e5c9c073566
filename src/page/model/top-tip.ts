import type { NodeTip } from '../../common/chain-words/network-sentence.js';
import type { BlockStore, KnownBlock } from './block-store.js';

/**
 * Returns the tip of the chain that the tree draws on top, as the active one. That is the chain of the first running
 * node, continued by the blocks that other running nodes have added to it. A block has not lost merely because that
 * node has not heard of it yet. The chain ends where the others disagree, or where the node has declined a block.
 */
export function topTip(nodes: readonly NodeTip[], blocks: BlockStore): string {
  const running = nodes.filter(({ isDown, tip }) => !isDown && tip !== undefined);
  const first = running[0] ?? nodes[0];
  if (first?.tip === undefined) return '';
  const base = first.tip;
  const tips = new Set(running.map(({ tip }) => tip!.hash));
  const continuations = [...tips].map((hash) => blocksAbove(base, hash, blocks));
  let top = base.hash;
  for (let step = 0; ; step++) {
    const [next, rival] = new Set(continuations.flatMap((chain) => chain[step] ?? []));
    if (next === undefined || rival !== undefined || next.receivedMs.has(first.nodeId)) return top;
    top = next.hash;
  }
}

/** Returns the blocks after `base` up to `tip`, oldest first, or none if `tip` is not known to descend from `base`. */
function blocksAbove(base: NonNullable<NodeTip['tip']>, tip: string, blocks: BlockStore): KnownBlock[] {
  const above: KnownBlock[] = [];
  for (const block of blocks.chainFrom(tip)) {
    if (block.height <= base.height) break;
    above.push(block);
  }
  return above.at(-1)?.parent === base.hash ? above.reverse() : [];
}
