import { crc32 } from 'node:zlib';
import type { Database } from '../../../base/storage/database.js';
import { unlessCorrupt } from '../../../base/storage/storage-errors.js';
import { PageLinks } from './page-links.js';

/** The table `tree_pages`, which saves reading and hashing the headers. Writes must run inside a transaction. */
export class PageLinksStore {
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(
    database: Database,
    private readonly pageBlocks: number,
  ) {
    this.#statements = prepareStatements(database);
  }

  /** Returns undefined if the page is missing or corrupt. */
  load(number: number): PageLinks | undefined {
    const row = unlessCorrupt(() => this.#statements.load.get(number));
    if (row === undefined) return undefined;
    const page = new PageLinks(number, this.pageBlocks, row.hashes, row.links);
    return page.isWellFormed && crcOf(page) === row.crc ? page : undefined;
  }

  save(page: PageLinks): void {
    this.#statements.save.run(page.number, crcOf(page), page.hashes, page.links);
  }
}

function crcOf({ hashes, links }: PageLinks): number {
  return crc32(links, crc32(hashes));
}

function prepareStatements(database: Database) {
  return {
    load: database.prepare<[number], { crc: number; hashes: Buffer; links: Buffer }>(
      'SELECT crc, hashes, links FROM tree_pages WHERE number = ?',
    ),
    save: database.prepare<[number, number, Buffer, Buffer]>(
      'REPLACE INTO tree_pages (number, crc, hashes, links) VALUES (?, ?, ?, ?)',
    ),
  };
}
