import type { Database } from '../database.js';
import { SCRATCH_RANGES } from '../tables.js';

/** Consecutive row ids, including both ends. */
export interface IdRange {
  readonly first: number;
  readonly last: number;
}

/**
 * Ranges of ids that do not overlap. Their number grows with the chain, so they are kept in a scratch table of the
 * database that is being built. Whatever removes an unfinished database thus removes them too.
 */
export class IdRanges {
  constructor(private readonly database: Database) {
    database.exec(SCRATCH_RANGES);
  }

  add(ranges: readonly IdRange[]): void {
    const insert = this.database.prepare<IdRange>('INSERT INTO scratch_ranges VALUES (:first, :last)');
    this.database.transaction(() => {
      for (const range of ranges) insert.run(range);
    })();
  }

  /** Yields the ranges, lowest first. No query stays open, so the caller may write to the database in between. */
  *inside(): Generator<IdRange> {
    const next = this.database.prepare<[number], IdRange>(
      'SELECT first, last FROM scratch_ranges WHERE first > ? ORDER BY first LIMIT 1',
    );
    for (let range = next.get(-Infinity); range !== undefined; range = next.get(range.first)) yield range;
  }

  /** Yields the gaps before, between and after the ranges, lowest first. */
  *outside(): Generator<IdRange> {
    let first = -Infinity;
    for (const range of this.inside()) {
      if (first < range.first) yield { first, last: range.first - 1 };
      first = range.last + 1;
    }
    yield { first, last: Infinity };
  }

  clear(): void {
    this.database.exec('DELETE FROM scratch_ranges');
  }

  drop(): void {
    this.database.exec('DROP TABLE scratch_ranges');
  }
}
