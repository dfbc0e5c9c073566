import type { BlockNode } from '../../../../consensus/block-tree.js';

export interface ActiveChain {
  isActive(node: BlockNode): boolean;
}

/**
 * Tests in constant time whether a block belongs to the chain that ends at a given block, which may be on any branch.
 * The constructor walks that branch down to the active chain. An instance becomes invalid when the active chain
 * changes.
 */
export class Ancestry {
  readonly #branch = new Set<BlockNode>();
  /** The highest block that this chain shares with the active chain. */
  readonly #fork: BlockNode;

  constructor(
    private readonly chain: ActiveChain,
    end: BlockNode,
  ) {
    let at = end;
    for (; !chain.isActive(at); at = at.parent!) this.#branch.add(at);
    this.#fork = at;
  }

  includes(node: BlockNode): boolean {
    return this.#branch.has(node) || (node.height <= this.#fork.height && this.chain.isActive(node));
  }
}
