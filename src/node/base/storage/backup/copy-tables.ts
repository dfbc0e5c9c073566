import Sqlite from 'better-sqlite3';
import type { Database } from '../database.js';
import { scanTable, tryRead, type Row, type ScanItem } from './read-corrupt.js';
import { columnsOf, declaredTables, tableNames } from '../table-schema.js';
import { COIN_TABLES, TABLES, maintenanceOfKey, type Table } from '../tables.js';

/** Rows of one table that should have been copied, but were unreadable or invalid. */
export interface LostRows {
  readonly table: string;
  readonly rows: number;
  /** False if rows on corrupt pages could not be counted. `rows` is then a lower bound, and may be 0. */
  readonly isExact: boolean;
}

/**
 * A table, column or `meta` key that the registry (tables.ts) does not declare, usually written by a newer release. It
 * is not copied, because it may be derived data that refers to block ids, which change in a reindex.
 */
export interface UnknownData {
  readonly kind: 'table' | 'column' | 'meta key';
  readonly name: string;
}

export interface CopyReport {
  readonly lostRows: readonly LostRows[];
  readonly unknown: readonly UnknownData[];
  /** Number of rows and ranges in the source that could not be read. */
  readonly unreadable: number;
}

/** Called and awaited after each slice of a long table, with the number of its rows read and the approximate total. */
export type CopyProgress = (done: number, total: number) => Promise<void>;

/** Each slice is one transaction. A single one for a table of many gigabytes would need a WAL of the same size. */
const SLICE_ROWS = 5_000;

/**
 * Copies the tables and `meta` keys that the registry (tables.ts) marks as `copy`. The source database may be corrupt.
 * Returns a report of what was not copied.
 * @throws SqliteError if the target cannot be written.
 */
export async function copyTables(source: Database, target: Database, onProgress: CopyProgress): Promise<CopyReport> {
  // If the list of tables is unreadable, every table is tried, and those that fail are reported.
  const present = tryRead(() => tableNames(source));
  const known = [...TABLES, ...COIN_TABLES];
  const unknownTables = (present ?? []).filter((name) => !known.some((table) => table.name === name));
  const copied = declaredTables(target)
    .filter(({ maintenance }) => maintenance === 'copy' || maintenance === 'by-key')
    .filter(({ name, isRequired }) => isRequired || present === undefined || present.includes(name));
  const reports: CopyReport[] = [];
  for (const table of copied) reports.push(await copyTable(source, target, table, onProgress));
  return {
    lostRows: reports.flatMap(({ lostRows }) => lostRows),
    unknown: [
      ...unknownTables.map((name): UnknownData => ({ kind: 'table', name })),
      ...reports.flatMap(({ unknown }) => unknown),
    ],
    unreadable: reports.reduce((sum, { unreadable }) => sum + unreadable, present === undefined ? 1 : 0),
  };
}

async function copyTable(
  source: Database,
  target: Database,
  { name: table, maintenance }: Table,
  onProgress: CopyProgress,
): Promise<CopyReport> {
  const columns = columnsOf(target, table).map(({ name }) => name);
  const unknown = (tryRead(() => columnsOf(source, table)) ?? [])
    .filter(({ name }) => !columns.includes(name))
    .map(({ name }): UnknownData => ({ kind: 'column', name: `${table}.${name}` }));
  const insert = prepareInsert(target, table, columns);
  const counts = { readRows: 0, invalidRows: 0, unreadableRows: 0, unreadableRanges: 0 };
  const copy = (item: ScanItem): void => {
    if (item.kind === 'unreadable-range') counts.unreadableRanges++;
    else if (item.kind === 'unreadable-row') counts.unreadableRows++;
    else {
      counts.readRows++;
      const key = String(item.row.key);
      const action = maintenance === 'by-key' ? maintenanceOfKey(key) : maintenance;
      if (action === undefined) unknown.push({ kind: 'meta key', name: key });
      else if (action === 'copy' && insert(item.row) === 'invalid') counts.invalidRows++;
    }
  };
  // SQLite uses an index to count rows if the table has one, so this often succeeds even if pages of the table are
  // corrupt.
  const total = tryRead(() => source.prepare<[], number>(`SELECT count(*) FROM ${table}`).pluck().get());
  const items = scanTable(source, table);
  const copySlice = target.transaction((): 'more' | 'end' => {
    for (let row = 0; row < SLICE_ROWS; row++) {
      const { done, value } = items.next();
      if (done === true) return 'end';
      copy(value);
    }
    return 'more';
  });
  while (copySlice() === 'more') await onProgress(counts.readRows, Math.max(counts.readRows, total ?? 0, 1));
  const rows = counts.invalidRows + Math.max(counts.unreadableRows, (total ?? 0) - counts.readRows);
  const isExact = counts.unreadableRanges === 0 || total !== undefined;
  return {
    lostRows: rows > 0 || !isExact ? [{ table, rows, isExact }] : [],
    unknown,
    unreadable: counts.unreadableRows + counts.unreadableRanges,
  };
}

/**
 * Returns a function that inserts one row. That function returns 'invalid' if the row lacks a column or violates a
 * constraint.
 */
function prepareInsert(
  target: Database,
  table: string,
  columns: readonly string[],
): (row: Row) => 'inserted' | 'invalid' {
  const names = columns.map((name) => `"${name}"`).join();
  const statement = target.prepare(`INSERT INTO ${table} (${names}) VALUES (${columns.map(() => '?').join()})`);
  return (row) => {
    const values = columns.map((name) => row[name]);
    if (values.includes(undefined)) return 'invalid';
    try {
      statement.run(...values);
      return 'inserted';
    } catch (error) {
      if (error instanceof Sqlite.SqliteError && /^SQLITE_(CONSTRAINT|MISMATCH)/.test(error.code)) return 'invalid';
      throw error;
    }
  };
}
