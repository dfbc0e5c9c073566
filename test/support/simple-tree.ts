import type { BlockNode } from '../../src/consensus/block-tree.js';
import type { Hash } from '../../src/consensus/codec.js';

/** A block tree that keeps every node in memory, in order of arrival. */
export class SimpleTree {
  readonly #byHash = new Map<Hash, BlockNode>();

  constructor(readonly genesis: BlockNode) {
    this.add(genesis);
  }

  get nodes(): BlockNode[] {
    return [...this.#byHash.values()];
  }

  get tips(): BlockNode[] {
    const parents = new Set(this.nodes.map(({ parent }) => parent));
    return this.nodes.filter((node) => !parents.has(node));
  }

  get(hash: Hash): BlockNode | undefined {
    return this.#byHash.get(hash);
  }

  add(node: BlockNode): void {
    this.#byHash.set(node.hash, node);
  }
}
