import type { BlockNode } from '../../src/consensus/block-tree.js';
import type { VotedChain } from '../../src/log/consensus/membership/finality.js';

/** The smallest tree with both a conflict and a common ancestor to vote for: `left` and `right` follow `trunk`. */
export type Block = 'trunk' | 'left' | 'right';

export const GENESIS = 'genesis';
export const MIRRORED: Record<Block, Block> = { trunk: 'trunk', left: 'right', right: 'left' };

function nodeOf(hash: string, parent?: BlockNode): BlockNode {
  const height = parent === undefined ? 0 : parent.height + 1;
  return { hash, parent, height, time: 0, bits: 0, chainWork: BigInt(height), id: 0 };
}

const genesis = nodeOf(GENESIS);
const trunk = nodeOf('trunk', genesis);
const NODES: Record<Block, BlockNode> = { trunk, left: nodeOf('left', trunk), right: nodeOf('right', trunk) };
const BY_HASH = new Map([genesis, ...Object.values(NODES)].map((node) => [node.hash, node]));

function contains(block: BlockNode | undefined, ancestor: BlockNode): boolean {
  return block !== undefined && (block === ancestor || contains(block.parent, ancestor));
}

export function extendsBlock(block: Block, ancestor: Block): boolean {
  return contains(NODES[block], NODES[ancestor]);
}

export class Chain implements VotedChain {
  readonly tip: BlockNode;
  readonly contains = contains;

  constructor(
    tip: Block,
    private stored: 'all blocks' | 'own branch',
  ) {
    this.tip = NODES[tip];
  }

  node(hash: string): BlockNode | undefined {
    const node = BY_HASH.get(hash);
    return node !== undefined && (this.stored === 'all blocks' || contains(this.tip, node)) ? node : undefined;
  }

  storeAllBlocks(): void {
    this.stored = 'all blocks';
  }
}

export const fullChain = (): Chain => new Chain('trunk', 'all blocks');

/** Returns a chain for each set of blocks that a node can have stored. */
export function partialAndFullChains(): Chain[] {
  return [fullChain(), ...(['trunk', 'left', 'right'] as const).map((tip) => new Chain(tip, 'own branch'))];
}
