import { type BlockIndex } from './block-index.js';
import { locatorHeights, type BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { Column } from './store/columns.js';
import { planReorg } from '../../../consensus/fork-choice.js';

/**
 * The in-memory state of the chain: the tree of stored blocks and its active branch. This state changes only after the
 * change has been committed to the database.
 */
export class ChainState {
  readonly tree: BlockIndex;
  /** Ids of the active chain's blocks, indexed by height. Values above the tip's height are stale. */
  readonly #active = new Column();
  /** For each height, the highest header time of the active chain up to that height. */
  readonly #monotonicTimes = new Column();
  #tip: BlockNode;

  constructor(tree: BlockIndex, tip: BlockNode) {
    this.tree = tree;
    this.#tip = tip;
    let { height } = tip;
    for (const id of tree.ancestorIds(tip)) this.#active.set(height--, id);
    this.#updateTimes(0);
  }

  get tip(): BlockNode {
    return this.#tip;
  }

  get genesis(): BlockNode {
    return this.tree.genesis;
  }

  node(hash: Hash): BlockNode | undefined {
    return this.tree.get(hash);
  }

  nodeById(id: number): BlockNode | undefined {
    return this.tree.byId(id);
  }

  nodeAt(height: number): BlockNode | undefined {
    return height >= 0 && height <= this.#tip.height ? this.tree.byId(this.#active.get(height)) : undefined;
  }

  /**
   * Height of the highest stored block on any branch. This can exceed the tip's height: when difficulty varies, a side
   * branch can have more blocks than the active chain but less work.
   */
  get topHeight(): number {
    return this.tree.topHeight;
  }

  /** All stored blocks at `height`, in order of arrival. */
  nodesAt(height: number): readonly BlockNode[] {
    return this.tree.at(height);
  }

  isActive({ id, height }: BlockNode): boolean {
    return id !== 0 && height <= this.#tip.height && this.#active.get(height) === id;
  }

  locator(): Hash[] {
    return locatorHeights(this.tip.height).map((height) => this.nodeAt(height)!.hash);
  }

  /** Returns the highest active block listed in the locator, or the genesis block if there is none. */
  findLocatorFork(locator: readonly Hash[]): BlockNode {
    let fork = this.genesis;
    for (const hash of locator) {
      const node = this.tree.get(hash);
      if (node !== undefined && node.height > fork.height && this.isActive(node)) fork = node;
    }
    return fork;
  }

  /** Tips of other branches that have the same chain work as the active tip. */
  competingTips(): BlockNode[] {
    const { tip } = this;
    return this.tree.tips.filter((other) => other !== tip && other.chainWork === tip.chainWork);
  }

  add(node: BlockNode): void {
    this.tree.add(node);
  }

  moveTip(tip: BlockNode): void {
    const { connect } = planReorg(this.#tip, tip);
    for (const { height, id } of connect) this.#active.set(height, id);
    this.#tip = tip;
    this.#updateTimes(tip.height - connect.length + 1);
  }

  /** The highest header time of the active chain up to `height`, which must not be above the tip. */
  monotonicTimeAt(height: number): number {
    return this.#monotonicTimes.get(height);
  }

  #updateTimes(fromHeight: number): void {
    let time = fromHeight === 0 ? 0 : this.#monotonicTimes.get(fromHeight - 1);
    for (let height = fromHeight; height <= this.#tip.height; height++) {
      time = Math.max(time, this.tree.timeOf(this.#active.get(height)));
      this.#monotonicTimes.set(height, time);
    }
  }
}
