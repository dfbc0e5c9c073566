import type { Database } from '../../../base/storage/database.js';
import { unlessCorrupt } from '../../../base/storage/storage-errors.js';

/** The table `active_marks`. Writes must run inside a transaction. */
export class MarkStore {
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(database: Database) {
    this.#statements = prepareStatements(database);
  }

  /** Returns the id of the band's last block, or undefined if it is missing or unreadable. */
  load(band: number): number | undefined {
    return unlessCorrupt(() => this.#statements.load.get(band));
  }

  /** Replaces all marks from `firstBand` on, so that the stored marks always lie on one branch. */
  replaceFrom(firstBand: number, ids: readonly number[]): void {
    this.#statements.deleteFrom.run(firstBand);
    for (const [index, id] of ids.entries()) this.#statements.add.run(firstBand + index, id);
  }
}

function prepareStatements(database: Database) {
  return {
    load: database.prepare<[number], number>('SELECT block_id FROM active_marks WHERE band = ?').pluck(),
    deleteFrom: database.prepare<[number]>('DELETE FROM active_marks WHERE band >= ?'),
    add: database.prepare<[number, number]>('INSERT INTO active_marks VALUES (?, ?)'),
  };
}
