import { Inject, Injectable } from '@nestjs/common';
import { DATABASE } from '../../base/common/injection-keys.js';
import type { Database } from '../../base/storage/database.js';

/** SQLite numbers the pages of a file with 32 bits, and treats a file with no page number left like a full disk. */
@Injectable()
export class DatabasePagesStore {
  constructor(@Inject(DATABASE) private readonly database: Database) {}

  /** Returns undefined if the database cannot be read. The health service reports that, and must still respond. */
  loadUsedRatio(): number | undefined {
    try {
      return this.#load('page_count') / this.#load('max_page_count');
    } catch {
      return undefined;
    }
  }

  #load(pragma: 'page_count' | 'max_page_count'): number {
    return this.database.pragma(pragma, { simple: true }) as number;
  }
}
