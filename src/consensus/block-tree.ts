import type { Hash } from './codec.js';
import type { BlockHeader } from './header.js';
import { workOf } from './target.js';

/**
 * A header in the block tree, with a link to its parent and the totals of the chain up to it. It has only the fields
 * that the rules need.
 */
export interface BlockNode {
  readonly hash: Hash;
  readonly parent: BlockNode | undefined;
  readonly height: number;
  readonly time: number;
  readonly bits: number;
  /** Sum of workOf over this header and all its ancestors. */
  readonly chainWork: bigint;
  /**
   * Storage id of the block, or 0 for a header without a block. It plays the role of the disk position in Bitcoin
   * Core's CBlockIndex.
   */
  readonly id: number;
}

/** Links a header to its parent (undefined for the genesis). Validates nothing. */
export function linkHeader(
  hash: Hash,
  header: Pick<BlockHeader, 'time' | 'bits'>,
  parent: BlockNode | undefined,
  id = 0,
): BlockNode {
  const height = parent === undefined ? 0 : parent.height + 1;
  const chainWork = (parent?.chainWork ?? 0n) + workOf(header.bits);
  return new LinkedNode({ hash, height, time: header.time, bits: header.bits, chainWork, id }, parent);
}

export interface Ancestors {
  ancestorOf(id: number, height: number): BlockNode | undefined;
}

export class LinkedNode implements BlockNode {
  readonly hash: Hash;
  readonly height: number;
  readonly time: number;
  readonly bits: number;
  readonly chainWork: bigint;
  readonly id: number;
  #parent: BlockNode | undefined;
  #ancestors: Ancestors | undefined;

  constructor(fields: Omit<BlockNode, 'parent'>, parent: BlockNode | undefined) {
    this.hash = fields.hash;
    this.height = fields.height;
    this.time = fields.time;
    this.bits = fields.bits;
    this.chainWork = fields.chainWork;
    this.id = fields.id;
    this.#parent = parent;
  }

  get parent(): BlockNode | undefined {
    return this.towards(this.height - 1);
  }

  /** Returns the ancestor at the lower `height` if it can be looked up, and otherwise the parent. */
  towards(height: number): BlockNode | undefined {
    return this.#ancestors === undefined ? this.#parent : this.#ancestors.ancestorOf(this.id, height);
  }

  /**
   * Drops the direct reference to the parent. From now on the parent is looked up in `ancestors`, so that a tip does not
   * keep its whole chain in memory.
   */
  findAncestorsIn(ancestors: Ancestors): this {
    this.#parent = undefined;
    this.#ancestors = ancestors;
    return this;
  }
}

/** The ancestor of `node` at `height` (the node itself at its own height), or undefined outside 0..node.height. */
export function ancestorAt(node: BlockNode, height: number): BlockNode | undefined {
  if (height < 0 || height > node.height) return undefined;
  let at: BlockNode | undefined = node;
  while (at !== undefined && at.height > height) at = at instanceof LinkedNode ? at.towards(height) : at.parent;
  return at;
}

/** Median of the last `span` header times ending at `node` (fewer near the genesis), as Bitcoin's GetMedianTimePast. */
export function medianTimePast(node: BlockNode, span: number): number {
  const times: number[] = [];
  for (let at: BlockNode | undefined = node; at !== undefined && times.length < span; at = at.parent) {
    // Insertion sort, descending. The times are few and mostly in order already; sort() takes three times as long.
    let slot = times.length;
    for (; slot > 0 && times[slot - 1]! < at.time; slot--) times[slot] = times[slot - 1]!;
    times[slot] = at.time;
  }
  return times[(times.length - 1) >> 1]!;
}

/**
 * Returns the last common ancestor of two nodes.
 * @throws Error if they are in different trees.
 */
export function findForkPoint(a: BlockNode, b: BlockNode): BlockNode {
  let left: BlockNode | undefined = a;
  let right: BlockNode | undefined = b;
  while (left !== undefined && right !== undefined && left !== right) {
    if (left.height >= right.height) left = left.parent;
    else right = right.parent;
  }
  if (left === undefined || right === undefined) throw new Error(`no common ancestor of ${a.hash} and ${b.hash}`);
  return left;
}

/**
 * Returns the heights of a block locator, as in Bitcoin's getblocks: the last ten blocks, then steps that double, then
 * the genesis. The length is logarithmic in `tipHeight`.
 */
export function locatorHeights(tipHeight: number): number[] {
  const heights: number[] = [];
  let step = 1;
  for (let height = tipHeight; height > 0; height -= step) {
    heights.push(height);
    if (heights.length >= 10) step *= 2;
  }
  heights.push(0);
  return heights;
}
