import { crc32 } from 'node:zlib';
import type { Database } from '../../../base/storage/database.js';
import { translatingCorruption, unlessCorrupt } from '../../../base/storage/storage-errors.js';
import type { Bases, TreePage } from './tree-page.js';

type StoredBase = [id: number, height: number, chainWork: string, maxTime: number];

/**
 * What is stored about the saved pages besides their links: their bases, the heights that occur in each, and the tips
 * of the tree that they form. Writes must run inside a transaction.
 */
export class PageSummaryStore {
  readonly #statements: ReturnType<typeof prepareStatements>;
  /** A scan of consecutive heights would otherwise repeat the same query for each of them. */
  #lastBand: { readonly band: number; readonly pages: readonly number[] } | undefined;

  /** @param bandHeights the number of heights in a band. */
  constructor(
    private readonly database: Database,
    private readonly bandHeights: number,
  ) {
    this.#statements = prepareStatements(database);
  }

  /** Pages are saved in order, so all lower numbers are saved. */
  loadCount(): number {
    return (this.#statements.lastPage.get() ?? -1) + 1;
  }

  /** Reports whether the tables cover at most `maxCount` pages, and none of them has been emptied on its own. */
  isPlausible(maxCount: number): boolean {
    const count = this.loadCount();
    return count === 0 || (count <= maxCount && this.#statements.hasRows.get() === 1);
  }

  /** Returns undefined if the bases are missing or corrupt. */
  loadBases(number: number): Bases | undefined {
    const row = unlessCorrupt(() => this.#statements.bases.get(number));
    if (row === undefined || crc32(row.bases, number) !== row.crc) return undefined;
    const bases = JSON.parse(row.bases) as StoredBase[];
    return new Map(bases.map(([id, height, work, maxTime]) => [id, { height, chainWork: BigInt(work), maxTime }]));
  }

  /** Returns the numbers of the pages that have a block in the same band as `height`, in order. */
  pagesNear(height: number): readonly number[] {
    const band = this.#bandOf(height);
    if (this.#lastBand?.band !== band) {
      const pages = translatingCorruption(this.database.name, () => this.#statements.pagesOfBand.all(band));
      this.#lastBand = { band, pages };
    }
    return this.#lastBand.pages;
  }

  /** Returns the numbers of the pages that may contain the highest block. */
  topPages(): number[] {
    return this.#statements.pagesOfBand.all(this.#statements.topBand.get() ?? 0);
  }

  /** Returns the ids of the blocks with at least this work that have no child in a saved page. */
  tipsFrom(chainWork: bigint): number[] {
    return translatingCorruption(this.database.name, () => this.#statements.tipsFrom.all(sortable(chainWork)));
  }

  /** Adds the next page. */
  add(page: TreePage): void {
    const { addBand, addTip, deleteTip } = this.#statements;
    this.#lastBand = undefined;
    this.saveBases(page);
    const bands = new Set(page.heights.map((height) => this.#bandOf(height)));
    for (const band of bands) addBand.run(band, page.links.number);
    for (const [id, { chainWork }] of page.bases) deleteTip.run(sortable(chainWork), id);
    for (const id of page.leaves) addTip.run(sortable(page.totalsOf(id).chainWork), id);
  }

  saveBases({ bases, links: { number } }: TreePage): void {
    const text = JSON.stringify(
      Array.from(bases, ([id, { height, chainWork, maxTime }]): StoredBase => [id, height, `${chainWork}`, maxTime]),
    );
    this.#statements.saveBases.run(number, crc32(text, number), text);
  }

  clear(): void {
    this.#lastBand = undefined;
    this.database.exec('DELETE FROM tree_bases; DELETE FROM tree_heights; DELETE FROM tree_tips');
  }

  #bandOf(height: number): number {
    return Math.floor(height / this.bandHeights);
  }
}

/** Chain work does not fit into SQLite's integers. */
function sortable(chainWork: bigint): string {
  return chainWork.toString(16).padStart(64, '0');
}

function prepareStatements(database: Database) {
  return {
    lastPage: database.prepare<[], number | null>('SELECT max(number) FROM tree_bases').pluck(),
    hasRows: database
      .prepare<[], number>('SELECT EXISTS (SELECT 1 FROM tree_heights) AND EXISTS (SELECT 1 FROM tree_tips)')
      .pluck(),
    bases: database.prepare<[number], { crc: number; bases: string }>(
      'SELECT crc, bases FROM tree_bases WHERE number = ?',
    ),
    saveBases: database.prepare<[number, number, string]>('REPLACE INTO tree_bases VALUES (?, ?, ?)'),
    topBand: database.prepare<[], number | null>('SELECT max(band) FROM tree_heights').pluck(),
    pagesOfBand: database
      .prepare<[number], number>('SELECT page FROM tree_heights WHERE band = ? ORDER BY page')
      .pluck(),
    addBand: database.prepare<[number, number]>('INSERT OR IGNORE INTO tree_heights VALUES (?, ?)'),
    tipsFrom: database.prepare<[string], number>('SELECT block_id FROM tree_tips WHERE work >= ?').pluck(),
    addTip: database.prepare<[string, number]>('INSERT OR IGNORE INTO tree_tips VALUES (?, ?)'),
    deleteTip: database.prepare<[string, number]>('DELETE FROM tree_tips WHERE work = ? AND block_id = ?'),
  };
}
