import { workOf } from '../../../../consensus/target.js';
import type { Link, PageLinks } from './page-links.js';

/** The values that depend on a block and all its ancestors. */
export interface Totals {
  readonly height: number;
  readonly chainWork: bigint;
  readonly maxTime: number;
}

/** The totals of a page's parents in earlier pages, by id. With them, a page can be used without any other. */
export type Bases = Map<number, Totals>;

const BEFORE_GENESIS: Totals = { height: -1, chainWork: 0n, maxTime: 0 };

/** Consecutive blocks of a branch that have the same `bits`. They share this object instead of each having a bigint. */
interface WorkRun {
  readonly bits: number;
  readonly blockWork: bigint;
  readonly before: Totals;
}

/** A range of block ids, with the links and totals of its blocks. */
export class TreePage {
  /** No 32-bit type has room for every height and for -1, which marks an unused id. */
  readonly #heights: Float64Array;
  readonly #maxTimes: Uint32Array;
  /** 1 for a block without a child in this page. */
  readonly #isLeaf: Uint8Array;
  readonly #runs: (WorkRun | undefined)[];

  constructor(
    readonly links: PageLinks,
    readonly bases: Bases,
  ) {
    const { firstId, endId, size } = links;
    this.#heights = new Float64Array(size).fill(-1);
    this.#maxTimes = new Uint32Array(size);
    this.#isLeaf = new Uint8Array(size);
    this.#runs = Array<WorkRun | undefined>(size);
    for (let id = firstId; id < endId; id++) if (links.has(id)) this.#sumUp(id);
  }

  /** The ids of the blocks without a child in this page. */
  get leaves(): number[] {
    return this.#idsWith(this.#isLeaf, 1);
  }

  get heights(): number[] {
    return [...this.#heights].filter((height) => height >= 0);
  }

  idsAt(height: number): number[] {
    return this.#idsWith(this.#heights, height);
  }

  /** Returns -1 for an unused id. */
  heightOf(id: number): number {
    return this.#heights[id - this.links.firstId] ?? -1;
  }

  maxTimeOf(id: number): number {
    return this.#maxTimes[id - this.links.firstId] ?? 0;
  }

  /** @param id a block of this page, or one of its bases. */
  totalsOf(id: number): Totals {
    const run = this.#runs[id - this.links.firstId];
    if (run === undefined) {
      const base = id === 0 ? BEFORE_GENESIS : this.bases.get(id);
      if (base === undefined) throw new Error(`page ${this.links.number} of the block tree lacks block id ${id}`);
      return base;
    }
    const height = this.heightOf(id);
    const chainWork = run.before.chainWork + run.blockWork * BigInt(height - run.before.height);
    return { height, chainWork, maxTime: this.maxTimeOf(id) };
  }

  /** Adds a block whose parent is in this page or in `bases`. */
  add(id: number, link: Link): void {
    this.links.set(id, link);
    this.#sumUp(id);
  }

  #sumUp(id: number): void {
    const { links } = this;
    const parentId = links.parentOf(id);
    const bits = links.bitsOf(id);
    const isInner = parentId >= links.firstId && parentId !== 0;
    let run = isInner ? this.#runs[parentId - links.firstId] : undefined;
    if (run?.bits !== bits) run = { bits, blockWork: workOf(bits), before: this.totalsOf(parentId) };
    const at = id - links.firstId;
    this.#runs[at] = run;
    this.#heights[at] = (isInner ? this.heightOf(parentId) : run.before.height) + 1;
    this.#maxTimes[at] = Math.max(links.timeOf(id), isInner ? this.maxTimeOf(parentId) : run.before.maxTime);
    this.#isLeaf[at] = 1;
    if (isInner) this.#isLeaf[parentId - links.firstId] = 0;
  }

  #idsWith(column: Float64Array | Uint8Array, value: number): number[] {
    const ids: number[] = [];
    for (let at = column.indexOf(value); at >= 0; at = column.indexOf(value, at + 1)) ids.push(this.links.firstId + at);
    return ids;
  }
}
