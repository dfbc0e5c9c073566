import { isHashBelowTarget } from '../../../../consensus/target.js';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Database } from '../../../base/storage/database.js';
import { DatabaseDamagedError } from '../../../base/storage/storage-errors.js';
import type { ChainStore } from '../store/chain.store.js';
import { HeaderSearch } from './header-search.js';
import { PageLinks, type Link } from './page-links.js';
import { PageLinksStore } from './page-links.store.js';
import { PageSummaryStore } from './page-summary.store.js';
import { TreePage, type Bases } from './tree-page.js';
import type { TreeSizes } from './tree-sizes.js';

/**
 * The pages of the block tree. The newest pages are in memory until they are full and saved. All others are read
 * through a cache, and rebuilt from the headers if they are corrupt.
 */
export class TreePages {
  /** Called with the number of a page that was corrupt. */
  onRebuilt: (number: number) => void = () => {};
  readonly #links: PageLinksStore;
  readonly #summaries: PageSummaryStore;
  readonly #cache: BoundedMap<number, TreePage>;
  /** The pages from number `#savedCount` on. All but the last are full. */
  readonly #unsaved: TreePage[] = [];
  /** The bases of the corrupt pages, until those pages are written again. */
  readonly #rebuilt = new Map<number, Bases>();
  #savedCount = 0;
  #lastUsed: TreePage | undefined;

  constructor(
    database: Database,
    private readonly store: ChainStore,
    private readonly sizes: TreeSizes,
  ) {
    this.#links = new PageLinksStore(database, sizes.pageBlocks);
    this.#summaries = new PageSummaryStore(database, sizes.pageBlocks);
    this.#cache = new BoundedMap(sizes.cachedPages);
  }

  /**
   * Reads the pages that are not saved: the last one, and all that an earlier release has added.
   * @yields the highest block id read so far.
   * @throws DatabaseDamagedError
   */
  *load(): Generator<number, void> {
    const { lastId } = this.store;
    const last = this.#numberOf(lastId);
    if (!this.#summaries.isPlausible(last)) this.store.transact(() => this.#summaries.clear(), 'soon');
    this.#savedCount = this.#summaries.loadCount();
    for (let number = this.#savedCount; number <= last; number++) {
      const links = (number < last ? this.#links.load(number) : undefined) ?? this.#linksFromHeaders(number);
      this.#unsaved.push(new TreePage(links, this.#basesFromParents(links)));
      if (this.isOverLimit) this.saveStep();
      yield Math.min(links.endId - 1, lastId);
    }
  }

  get isBehind(): boolean {
    return this.#unsaved.length > 1 || this.#rebuilt.size > 0;
  }

  get isOverLimit(): boolean {
    return this.#unsaved.length > this.sizes.cachedPages;
  }

  /** Returns the page whose range contains the id. An id above the last page gets an empty page. */
  of(id: number): TreePage {
    const number = this.#numberOf(id);
    if (this.#lastUsed?.links.number === number) return this.#lastUsed;
    const page = number < this.#savedCount ? this.#saved(number) : this.#unsaved[number - this.#savedCount];
    if (page === undefined) return this.#emptyPage(number);
    return (this.#lastUsed = page);
  }

  add(id: number, link: Link): void {
    for (let next = this.#savedCount + this.#unsaved.length; next <= this.#numberOf(id); next++) {
      this.#unsaved.push(this.#emptyPage(next));
    }
    const { parentId } = link;
    const page = this.of(id);
    if (parentId < page.links.firstId) page.bases.set(parentId, this.of(parentId).totalsOf(parentId));
    page.add(id, link);
  }

  /** Returns the ids of the blocks at this height, in ascending order. */
  idsAt(height: number): number[] {
    const saved = this.#summaries.pagesNear(height).filter((number) => number < this.#savedCount);
    const ids = saved.flatMap((number) => this.#saved(number).idsAt(height));
    return [...ids, ...this.#unsaved.flatMap((page) => page.idsAt(height))];
  }

  /** Returns the ids of the blocks that have no child and at least this work, in ascending order. */
  tipsFrom(chainWork: bigint): number[] {
    const tips = new Set(this.#summaries.tipsFrom(chainWork));
    for (const page of this.#unsaved) {
      for (const id of page.bases.keys()) tips.delete(id);
      for (const id of page.leaves) if (page.totalsOf(id).chainWork >= chainWork) tips.add(id);
    }
    return [...tips].sort((one, other) => one - other);
  }

  findTopHeight(): number {
    const saved = this.#summaries.topPages().map((number) => this.of(number * this.sizes.pageBlocks));
    return Math.max(...[...saved, ...this.#unsaved].map(({ heights }) => Math.max(0, ...heights)));
  }

  /** Saves the full pages, or else writes one rebuilt page again. */
  saveStep(): void {
    const full = this.#unsaved.slice(0, -1);
    if (full.length === 0) return this.#saveRebuilt();
    this.store.transact(() => {
      for (const page of full) {
        if (this.#links.load(page.links.number) === undefined) this.#links.save(page.links);
        this.#summaries.add(page);
      }
    }, 'soon');
    for (const page of this.#unsaved.splice(0, full.length)) this.#cache.set(this.#savedCount++, page);
  }

  #saveRebuilt(): void {
    const [number] = this.#rebuilt.keys();
    if (number === undefined) return;
    try {
      const page = this.#saved(number);
      this.store.transact(() => {
        this.#links.save(page.links);
        this.#summaries.saveBases(page);
      }, 'soon');
    } finally {
      // The write may never succeed, if SQLite cannot replace the row. The page is then rebuilt whenever it is read.
      this.#rebuilt.delete(number);
    }
  }

  #saved(number: number): TreePage {
    const page = this.#cache.get(number) ?? this.#read(number);
    this.#cache.set(number, page);
    return page;
  }

  #read(number: number): TreePage {
    const [storedLinks, knownBases] = [this.#links.load(number), this.#knownBases(number)];
    if (storedLinks !== undefined && knownBases !== undefined) return new TreePage(storedLinks, knownBases);
    if (knownBases === undefined) this.#rebuildBasesBefore(number);
    const links = storedLinks ?? this.#linksFromHeaders(number);
    const bases = knownBases ?? this.#basesFromParents(links);
    if (!this.#rebuilt.has(number)) {
      this.#rebuilt.set(number, bases);
      this.onRebuilt(number);
    }
    return new TreePage(links, bases);
  }

  /** Rebuilds adjacent pages from the lowest up. Recursion from the highest down could overflow the stack. */
  #rebuildBasesBefore(number: number): void {
    let first = number;
    while (first > 0 && !this.#cache.has(first - 1) && this.#knownBases(first - 1) === undefined) first--;
    for (; first < number; first++) this.#saved(first);
  }

  #knownBases(number: number): Bases | undefined {
    return this.#rebuilt.get(number) ?? this.#summaries.loadBases(number);
  }

  #basesFromParents({ outerParents }: PageLinks): Bases {
    return new Map(Array.from(outerParents, (id) => [id, this.of(id).totalsOf(id)]));
  }

  /** A corrupt header has another hash, so its child lacks a parent. Without a child, it lacks its proof of work. */
  #linksFromHeaders(number: number): PageLinks {
    const { file } = this.store;
    const page = new PageLinks(number, this.sizes.pageBlocks);
    const headers = new HeaderSearch(this.store, this.#summaries, this.sizes.pageBlocks).linkPage(number);
    const parents = new Set(headers.map(({ parentId }) => parentId));
    for (const { id, hash, parentId, time, bits } of headers) {
      if (parentId === undefined) throw new DatabaseDamagedError(file, `the parent of block ${hash} is missing`);
      if (parentId !== 0 && !parents.has(id) && !isHashBelowTarget(hash, bits)) {
        throw new DatabaseDamagedError(file, `the header of block ${hash} has no proof of work`);
      }
      page.set(id, { hash, parentId, time, bits });
    }
    return page;
  }

  #emptyPage(number: number): TreePage {
    return new TreePage(new PageLinks(number, this.sizes.pageBlocks), new Map());
  }

  #numberOf(id: number): number {
    return Math.floor(id / this.sizes.pageBlocks);
  }
}
