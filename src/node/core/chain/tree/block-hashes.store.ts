import type { Database } from '../../../base/storage/database.js';
import { translatingCorruption } from '../../../base/storage/storage-errors.js';
import type { MetaKey } from '../../../base/storage/tables.js';
import type { HashRow } from './hash-batch.js';

const INDEXED_KEY: MetaKey = 'hashes_indexed_to';

/** The table `block_hashes`. Writes must run inside a transaction. */
export class BlockHashStore {
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(private readonly database: Database) {
    this.#statements = prepareStatements(database);
  }

  /** Returns the block id up to which the table is complete. */
  loadIndexed(): number {
    // The key outlives the table if somebody drops that.
    return this.#statements.anyRow.get() === undefined ? 0 : (this.#statements.indexed.get(INDEXED_KEY) ?? 0);
  }

  saveIndexed(id: number): void {
    this.#statements.saveIndexed.run(INDEXED_KEY, id);
  }

  idsOf(key: number): number[] {
    return translatingCorruption(this.database.name, () => this.#statements.idsOf.all(key));
  }

  add(rows: readonly HashRow[]): void {
    this.#statements.add.run(JSON.stringify(rows));
  }
}

function prepareStatements(database: Database) {
  return {
    // A batch that a stop has interrupted is written again, so some of its rows exist.
    add: database.prepare<[string]>(
      'INSERT OR IGNORE INTO block_hashes SELECT value ->> 0, value ->> 1 FROM json_each(?)',
    ),
    anyRow: database.prepare<[], number>('SELECT key FROM block_hashes LIMIT 1').pluck(),
    idsOf: database.prepare<[number], number>('SELECT block_id FROM block_hashes WHERE key = ?').pluck(),
    indexed: database.prepare<[string], number>('SELECT value FROM meta WHERE key = ?').pluck(),
    saveIndexed: database.prepare<[string, number]>('REPLACE INTO meta (key, value) VALUES (?, ?)'),
  };
}
