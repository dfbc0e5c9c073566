import Sqlite from 'better-sqlite3';
import type { Database } from '../database.js';

/**
 * A row as scanTable() reads it. Integers are bigints, so that they are written back without losing precision or
 * becoming floats.
 */
export type Row = Readonly<Record<string, unknown>>;

/** An unreadable range is a run of rowids on corrupt pages. The number of rows in it is unknown. */
export type ScanItem =
  | { readonly kind: 'row'; readonly row: Row }
  | { readonly kind: 'unreadable-row' }
  | { readonly kind: 'unreadable-range' };

/** The result of looking for the first row at or after a rowid. */
type Seek = number | 'end' | 'corrupt';

/**
 * When searching for the end of a corrupt range of rowids, each step is this fraction of the distance covered so far.
 */
const SEARCH_STEP_FRACTION = 1 / 256;

/** Whether the error means a corrupt page, a failed read, or a schema that has lost a table. */
export function isCorruption(error: unknown): boolean {
  if (!(error instanceof Sqlite.SqliteError)) return false;
  return /^SQLITE_(CORRUPT|NOTADB|IOERR)/.test(error.code) || error.message.startsWith('no such table');
}

/** Returns undefined if `read` fails because of corruption. */
export function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!isCorruption(error)) throw error;
    return undefined;
  }
}

/** Reads a table in rowid order, and continues after rows and pages that are corrupt. */
export function* scanTable(database: Database, table: string): Generator<ScanItem> {
  const statements = tryRead(() => ({
    lowest: database.prepare<[], number | null>(`SELECT min(rowid) FROM ${table} NOT INDEXED`).pluck(),
    next: database
      .prepare<[number], number>(`SELECT rowid FROM ${table} NOT INDEXED WHERE rowid >= ? ORDER BY rowid LIMIT 1`)
      .pluck(),
    row: database.prepare<[number], Row>(`SELECT * FROM ${table} WHERE rowid = ?`).safeIntegers(),
  }));
  if (statements === undefined) {
    yield { kind: 'unreadable-range' };
    return;
  }
  const seek = (from: number): Seek => {
    const found = tryRead(() => statements.next.get(from) ?? 'end') ?? 'corrupt';
    // In a corrupt B-tree, a search can return any rowid. One below `from`, or too large to represent exactly, would
    // make the scan loop forever.
    return typeof found === 'number' && (found < from || !Number.isSafeInteger(found)) ? 'corrupt' : found;
  };
  let from: number | undefined = tryRead(() => statements.lowest.get()) ?? 0;
  while (from !== undefined) {
    const rowid = seek(from);
    if (rowid === 'end') return;
    if (rowid === 'corrupt') {
      yield { kind: 'unreadable-range' };
      from = endOfCorruptRange(from, seek);
      continue;
    }
    const row = tryRead(() => statements.row.get(rowid));
    yield row === undefined ? { kind: 'unreadable-row' } : { kind: 'row', row };
    from = rowid + 1;
  }
}

/**
 * Finds the first rowid after `start` at which a seek succeeds, if any. Rowids can be far apart, so trying each one
 * could take hours. Instead, the search takes growing steps and then bisects the last step to find the exact end. The
 * steps grow slowly, so that they rarely skip readable pages.
 */
function endOfCorruptRange(start: number, seek: (from: number) => Seek): number | undefined {
  let corrupt = start;
  let readable = start + 1;
  while (seek(readable) === 'corrupt') {
    corrupt = readable;
    readable += Math.ceil((readable - start) * SEARCH_STEP_FRACTION);
    if (!Number.isSafeInteger(readable)) return undefined;
  }
  if (!Number.isSafeInteger(readable)) return undefined;
  while (readable - corrupt > 1) {
    const middle = corrupt + Math.floor((readable - corrupt) / 2);
    if (seek(middle) === 'corrupt') corrupt = middle;
    else readable = middle;
  }
  return readable;
}
