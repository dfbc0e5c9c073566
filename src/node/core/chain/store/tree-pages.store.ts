import { crc32 } from 'node:zlib';
import type { Database } from '../../../base/storage/database.js';
import { translatingCorruption } from '../../../base/storage/storage-errors.js';
import { PAGE, type BlockIndex, type TreePage } from '../block-index.js';

/**
 * Stores the block tree in pages, so that start-up does not have to read and hash every header. The pages are only a
 * cache: if one is missing or corrupt, the headers are read instead.
 */
export class TreePageStore {
  readonly #statements: ReturnType<typeof prepareStatements>;
  readonly #file: string;
  #count = 0;

  constructor(database: Database) {
    this.#file = database.name;
    this.#statements = prepareStatements(database);
  }

  /**
   * Loads pages into the tree up to the first missing or corrupt one.
   * @returns the first block id that was not loaded.
   */
  loadInto(tree: BlockIndex): number {
    for (;;) {
      const page = translatingCorruption(this.#file, () => this.#statements.load.get(this.#count));
      if (page === undefined || crcOf(page) !== page.crc) return this.#count * PAGE;
      tree.loadPage(this.#count, page);
      this.#count += 1;
    }
  }

  /** Reports whether the tree has enough unsaved blocks to fill another page. */
  isBehind(tree: BlockIndex): boolean {
    return tree.lastId >= (this.#count + 1) * PAGE;
  }

  /** Saves the next page. Call it within a transaction. */
  saveNext(tree: BlockIndex): void {
    const page = tree.page(this.#count);
    this.#statements.save.run(this.#count, crcOf(page), page.hashes, page.links);
    this.#count += 1;
  }
}

function crcOf({ hashes, links }: TreePage): number {
  return crc32(links, crc32(hashes));
}

function prepareStatements(database: Database) {
  return {
    load: database.prepare<[number], TreePage & { crc: number }>(
      'SELECT crc, hashes, links FROM tree_pages WHERE number = ?',
    ),
    save: database.prepare<[number, number, Buffer, Buffer]>(
      'REPLACE INTO tree_pages (number, crc, hashes, links) VALUES (?, ?, ?, ?)',
    ),
  };
}
