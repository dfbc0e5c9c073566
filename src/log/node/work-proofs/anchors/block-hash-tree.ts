import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { Slice, type Turns } from '../../../../node/base/common/time/turns.js';
import { BoundedMap } from '../../../../node/base/common/limits/bounded-map.js';
import { blocksOfBranch } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { sha256 } from '../../../../consensus/hash.js';
import type { OtsStep } from '../../../../consensus/proofs/bitcoin/ots-file.js';

/** Number of blocks in the smallest subtree whose root is cached. Any power of two works. */
export const KEPT_BLOCKS = 1_024;
/** A subtree's root is cached only if it covers at least this share of the chain. Fewer than 4,096 subtrees do. */
const KEPT_SHARE = 1 / 2_048;
/** Leaves room for the roots that a shorter chain or another branch has left behind. */
const MAX_KEPT = 8_192;

const LEAF = Buffer.from([0]);
const NODE = Buffer.from([1]);
const HASH: OtsStep = { op: 'sha256' };

type Chain = Pick<ChainService, 'nodeAt' | 'isActive'>;

/** What the steps of computing one root or path share. The tree has the blocks from the genesis to `tip`. */
interface Walk {
  readonly tip: BlockNode;
  readonly slice: Slice;
  readonly caller: AbortSignal | undefined;
}

/**
 * The Merkle tree of RFC 6962 (section 2.1) over the hashes of all blocks from the genesis on, each as 32 bytes in
 * internal order. A subtree's root is cached under its size and the hash of its last block, which commits to all earlier blocks. A
 * reorganisation therefore never invalidates a cached root.
 */
export class BlockHashTree {
  readonly #kept = new BoundedMap<string, Buffer>(MAX_KEPT);

  constructor(
    private readonly chain: Chain,
    private readonly turns: Turns,
  ) {}

  /**
   * Returns the root over all blocks up to `tip`, which may be any stored block.
   * @throws the abort reason if the AbortSignal `caller` is aborted.
   */
  root(tip: BlockNode, caller?: AbortSignal): Promise<Buffer> {
    return this.#rootOf(0, tip.height + 1, { tip, slice: new Slice(), caller });
  }

  /**
   * Returns the steps from the hash of the block at this height to the root over all blocks up to `tip`.
   * @throws the abort reason if the AbortSignal `caller` is aborted.
   */
  async steps(height: number, tip: BlockNode, caller?: AbortSignal): Promise<OtsStep[]> {
    const walk = { tip, slice: new Slice(), caller };
    const upper: OtsStep[] = [];
    let [first, end] = [0, tip.height + 1];
    while (end - first > KEPT_BLOCKS) {
      const middle = first + leftSizeOf(end - first);
      if (height < middle) {
        upper.unshift(...stepsWithRight(await this.#rootOf(middle, end, walk)));
        end = middle;
      } else {
        upper.unshift(...stepsWithLeft(await this.#rootOf(first, middle, walk)));
        first = middle;
      }
    }
    const lower = stepsInRow(this.#leaves(first, end, tip), height - first);
    return [{ op: 'prepend', argument: LEAF }, HASH, ...lower, ...upper];
  }

  /** Returns the root over the heights from `first` to before `end`. The first call hashes all of these blocks. */
  async #rootOf(first: number, end: number, walk: Walk): Promise<Buffer> {
    const { tip, slice, caller } = walk;
    if (slice.isOver) {
      await this.turns.next(caller);
      slice.restart();
    }
    const size = end - first;
    const [last] = blocksOfBranch(this.chain, tip, end - 1, end);
    const name = `${size} ${last!.hash}`;
    let root = this.#kept.get(name);
    if (root === undefined && size > KEPT_BLOCKS) {
      const middle = first + leftSizeOf(size);
      root = rootOfRow([await this.#rootOf(first, middle, walk), await this.#rootOf(middle, end, walk)]);
    }
    root ??= rootOfRow(this.#leaves(first, end, tip));
    const isComplete = size === 2 * leftSizeOf(size);
    if (isComplete && size >= Math.max(KEPT_BLOCKS, tip.height * KEPT_SHARE)) this.#kept.set(name, root);
    return root;
  }

  #leaves(first: number, end: number, tip: BlockNode): Buffer[] {
    return blocksOfBranch(this.chain, tip, first, end).map(({ hash }) => leafOf(hashToBytes(hash)));
  }
}

/** Returns the largest power of two below `size`. */
function leftSizeOf(size: number): number {
  return 2 ** (31 - Math.clz32(size - 1));
}

function stepsWithLeft(sibling: Buffer): OtsStep[] {
  return [{ op: 'prepend', argument: Buffer.concat([NODE, sibling]) }, HASH];
}

function stepsWithRight(sibling: Buffer): OtsStep[] {
  return [{ op: 'append', argument: sibling }, { op: 'prepend', argument: NODE }, HASH];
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
    if (sibling !== undefined) steps.push(...(at % 2 === 1 ? stepsWithLeft(sibling) : stepsWithRight(sibling)));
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
