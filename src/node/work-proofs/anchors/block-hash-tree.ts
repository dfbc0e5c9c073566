import type { ChainService } from '../../core/chain/chain.service.js';
import { Slice, type Turns } from '../../base/common/turns.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { hashToBytes, type Hash } from '../../../consensus/codec.js';
import { sha256 } from '../../../consensus/hash.js';
import type { OtsStep } from '../../../consensus/proofs/bitcoin/ots-file.js';

/** Number of blocks in a subtree whose root is cached. Any power of two works. */
export const KEPT_BLOCKS = 1_024;

const LEAF = Buffer.from([0]);
const NODE = Buffer.from([1]);
const HASH: OtsStep = { op: 'sha256' };

type Chain = Pick<ChainService, 'nodeAt' | 'isActive'>;

/**
 * The Merkle tree of RFC 6962 (section 2.1) over the hashes of all blocks from the genesis on, each as 32 bytes in
 * internal order. A subtree's root is cached under the hash of its last block, which commits to all earlier blocks. A
 * reorganisation therefore never invalidates a cached root.
 */
export class BlockHashTree {
  readonly #kept = new Map<Hash, Buffer>();

  constructor(
    private readonly chain: Chain,
    private readonly turns: Turns,
  ) {}

  /**
   * Returns the root over all blocks up to `tip`, which may be any stored block.
   * @throws the abort reason if the AbortSignal `caller` is aborted.
   */
  async root(tip: BlockNode, caller?: AbortSignal): Promise<Buffer> {
    await this.#prepare(tip, caller);
    return rootOfRow(this.#keptRow(new Branch(this.chain, tip)));
  }

  /**
   * Returns the steps from the hash of the block at this height to the root over all blocks up to `tip`.
   * @throws the abort reason if the AbortSignal `caller` is aborted.
   */
  async steps(height: number, tip: BlockNode, caller?: AbortSignal): Promise<OtsStep[]> {
    await this.#prepare(tip, caller);
    const branch = new Branch(this.chain, tip);
    const index = Math.floor(height / KEPT_BLOCKS);
    return [
      { op: 'prepend', argument: LEAF },
      HASH,
      ...stepsInRow(leavesOf(branch, index), height % KEPT_BLOCKS),
      ...stepsInRow(this.#keptRow(branch), index),
    ];
  }

  /**
   * Computes the missing subtree roots, yielding to the event loop in between. The first call hashes the whole chain.
   */
  async #prepare(tip: BlockNode, caller?: AbortSignal): Promise<void> {
    const slice = new Slice();
    for (let index = 0; (index + 1) * KEPT_BLOCKS <= tip.height + 1; index++) {
      // Create a new Branch in each iteration, because the chain may have changed while this loop yielded.
      this.#rootAt(new Branch(this.chain, tip), index);
      if (!slice.isOver) continue;
      await this.turns.next(caller);
      slice.restart();
    }
  }

  #keptRow(branch: Branch): Buffer[] {
    return Array.from({ length: Math.ceil((branch.height + 1) / KEPT_BLOCKS) }, (_, index) =>
      this.#rootAt(branch, index),
    );
  }

  /**
   * Returns the root of the subtree that starts at height `index * KEPT_BLOCKS`. The last subtree of a branch may have
   * fewer blocks.
   */
  #rootAt(branch: Branch, index: number): Buffer {
    const last = (index + 1) * KEPT_BLOCKS - 1;
    if (last > branch.height) return rootOfRow(leavesOf(branch, index));
    const name = branch.hashAt(last);
    let root = this.#kept.get(name);
    if (root === undefined) this.#kept.set(name, (root = rootOfRow(leavesOf(branch, index))));
    return root;
  }
}

/** The blocks from the genesis to a stored tip, including any that a reorganisation has since undone. */
class Branch {
  readonly height: number;
  readonly #undone = new Map<number, Hash>();

  constructor(
    private readonly chain: Chain,
    tip: BlockNode,
  ) {
    this.height = tip.height;
    for (let at = tip; !chain.isActive(at); at = at.parent!) this.#undone.set(at.height, at.hash);
  }

  hashAt(height: number): Hash {
    return this.#undone.get(height) ?? this.chain.nodeAt(height)!.hash;
  }
}

function leavesOf(branch: Branch, index: number): Buffer[] {
  const first = index * KEPT_BLOCKS;
  const length = Math.min(KEPT_BLOCKS, branch.height + 1 - first);
  return Array.from({ length }, (_, at) => leafOf(hashToBytes(branch.hashAt(first + at))));
}

export function leafOf(data: Uint8Array): Buffer {
  return sha256(Buffer.concat([LEAF, data]));
}

/**
 * Computes the root of a tree from one of its levels.
 * @param row leaves, or the roots of equally sized subtrees, of which the last may be smaller.
 */
export function rootOfRow(row: readonly Buffer[]): Buffer {
  let above = row;
  while (above.length > 1) above = rowAbove(above);
  return above[0]!;
}

/** Returns the steps from the node at this index of the row to the root. */
export function stepsInRow(row: readonly Buffer[], index: number): OtsStep[] {
  const steps: OtsStep[] = [];
  let at = index;
  for (let above = row; above.length > 1; above = rowAbove(above)) {
    const sibling = above[at ^ 1];
    if (at % 2 === 1) steps.push({ op: 'prepend', argument: Buffer.concat([NODE, sibling!]) }, HASH);
    else if (sibling !== undefined) {
      steps.push({ op: 'append', argument: sibling }, { op: 'prepend', argument: NODE }, HASH);
    }
    at >>= 1;
  }
  return steps;
}

/** Returns the next level up. Each pair is hashed into one node, and an unpaired last node is carried up unchanged. */
function rowAbove(row: readonly Buffer[]): Buffer[] {
  return Array.from({ length: Math.ceil(row.length / 2) }, (_, at) => {
    const [left, right] = [row[2 * at]!, row[2 * at + 1]];
    return right === undefined ? left : sha256(Buffer.concat([NODE, left, right]));
  });
}
