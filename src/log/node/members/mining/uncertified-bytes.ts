import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { intactBlock } from '../../../../node/core/peers/block-transfer/serve-blocks.js';

/**
 * A branch that loses after an outage must be undone, and stays on disk. Entries beyond this many full blocks therefore
 * wait in the mempool instead.
 */
const MAX_FULL_BLOCKS = 2;

/** Adds up the active blocks above the certified one. It continues from its last result, so it reads each block once. */
export class UncertifiedBytes {
  #sum: { readonly certified: BlockNode; upTo: BlockNode; bytes: number } | undefined;

  constructor(private readonly chain: Pick<ChainService, 'blocks' | 'isActive' | 'nodeAt' | 'params'>) {}

  isOverLimit(certified: BlockNode): boolean {
    const { chain } = this;
    if (this.#sum?.certified.hash !== certified.hash || !chain.isActive(this.#sum.upTo)) {
      this.#sum = { certified, upTo: certified, bytes: 0 };
    }
    const sum = this.#sum;
    while (sum.bytes < MAX_FULL_BLOCKS * chain.params.maxBlockBytes) {
      const next = chain.nodeAt(sum.upTo.height + 1);
      if (next === undefined) return false;
      sum.bytes += (chain.blocks.recent(next.hash)?.bytes ?? intactBlock(chain, next.hash))?.length ?? 0;
      sum.upTo = next;
    }
    return true;
  }
}
