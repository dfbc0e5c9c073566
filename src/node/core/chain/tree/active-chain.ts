import type { BlockNode } from '../../../../consensus/block-tree.js';
import { finishNow } from '../../../../consensus/steps.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Database } from '../../../base/storage/database.js';
import type { ChainStore } from '../store/chain.store.js';
import { MarkStore } from './active-marks.store.js';
import type { TreePages } from './tree-pages.js';
import type { TreeSizes } from './tree-sizes.js';

/**
 * Finds the blocks of the active chain by height. The heights are divided into bands. The database has the last block
 * of each full band, its mark, and the parent links lead from a mark to the other blocks of its band.
 *
 * The stored marks may belong to an earlier tip, after a crash or after an earlier release has run. They all lie on one
 * branch, so if one of them is active, so are all below it.
 */
export class ActiveChain {
  readonly #marks: MarkStore;
  readonly #bandHeights: number;
  /** The ids of the blocks of a band, by its number. Those above the tip are stale. */
  readonly #bands: BoundedMap<number, Uint32Array>;
  /** The number of stored marks that are known to be active. */
  #savedCount = 0;
  /** The marks that follow the saved ones. */
  #unsaved: number[] = [];
  #tip: BlockNode;

  constructor(
    database: Database,
    private readonly store: ChainStore,
    private readonly pages: TreePages,
    private readonly sizes: TreeSizes,
    cachedBands: number,
    tip: BlockNode,
  ) {
    this.#marks = new MarkStore(database);
    this.#bandHeights = sizes.pageBlocks;
    this.#bands = new BoundedMap(cachedBands);
    this.#tip = tip;
  }

  /**
   * Walks down from the tip until it meets a stored mark.
   * @param distrustedBand the marks from this band on are ignored.
   * @yields the number of blocks walked.
   */
  *load(distrustedBand = Infinity): Generator<number, void> {
    const found: number[] = [];
    let { id, height } = this.#tip;
    let band = this.#bandOf(height + 1) - 1;
    for (; band >= 0; band--) {
      for (; height > this.#endOf(band); height--) id = this.#parentOf(id);
      if (band < distrustedBand && this.#marks.load(band) === id) break;
      found.push(id);
      yield this.#tip.height - height;
    }
    this.#savedCount = band + 1;
    this.#unsaved = found.reverse();
  }

  get tip(): BlockNode {
    return this.#tip;
  }

  get isBehind(): boolean {
    return this.#unsaved.length > 0;
  }

  get isOverLimit(): boolean {
    return this.#unsaved.length > this.sizes.cachedPages;
  }

  /** Returns 0 if the active chain has no such height. */
  idAt(height: number): number {
    if (height < 0 || height > this.#tip.height) return 0;
    const band = this.#bandOf(height);
    return (this.#bands.get(band) ?? this.#readBand(band))[height % this.#bandHeights] ?? 0;
  }

  /** @param connected the blocks from after the fork point up to `tip`. */
  moveTo(tip: BlockNode, connected: readonly BlockNode[]): void {
    const keptCount = this.#bandOf(tip.height - connected.length + 1);
    this.#savedCount = Math.min(this.#savedCount, keptCount);
    this.#unsaved.length = keptCount - this.#savedCount;
    for (const { id, height } of connected) {
      const band = this.#bandOf(height);
      const cached = this.#bands.get(band);
      if (cached !== undefined) cached[height % this.#bandHeights] = id;
      if (height === this.#endOf(band)) this.#unsaved.push(id);
    }
    this.#tip = tip;
  }

  saveStep(): void {
    this.store.transact(() => this.#marks.replaceFrom(this.#savedCount, this.#unsaved), 'soon');
    this.#savedCount += this.#unsaved.length;
    this.#unsaved = [];
  }

  #readBand(band: number): Uint32Array {
    const ids = new Uint32Array(this.#bandHeights);
    const top = Math.min(this.#endOf(band), this.#tip.height);
    let id = this.#topOf(band);
    // A stored mark that is missing or has the wrong height is corrupt, so find it again.
    if (this.pages.of(id).heightOf(id) !== top) {
      finishNow(this.load(band));
      id = this.#topOf(band);
    }
    for (let at = top % this.#bandHeights; at >= 0; at--, id = this.#parentOf(id)) ids[at] = id;
    this.#bands.set(band, ids);
    return ids;
  }

  #topOf(band: number): number {
    if (band < this.#savedCount) return Math.max(0, this.#marks.load(band) ?? 0);
    return this.#unsaved[band - this.#savedCount] ?? this.#tip.id;
  }

  #parentOf(id: number): number {
    return this.pages.of(id).links.parentOf(id);
  }

  #bandOf(height: number): number {
    return Math.floor(height / this.#bandHeights);
  }

  #endOf(band: number): number {
    return (band + 1) * this.#bandHeights - 1;
  }
}
