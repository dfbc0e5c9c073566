import type { Database } from '../../src/node/base/storage/database.js';

/**
 * Records, for each row inserted into a table from now on, whether its commit is synced to disk.
 * @returns a function that returns the results so far, in insertion order.
 */
export function watchSyncs(database: Database, table: 'blocks' | 'mempool'): () => boolean[] {
  database.exec(`
    CREATE TEMP TABLE ${table}_syncs (synchronous INTEGER);
    CREATE TEMP TRIGGER watch_${table} AFTER INSERT ON main.${table}
      BEGIN INSERT INTO ${table}_syncs SELECT synchronous FROM pragma_synchronous; END`);
  const all = database.prepare<[], number>(`SELECT synchronous FROM ${table}_syncs`).pluck();
  const FULL = 2;
  return () => all.all().map((synchronous) => synchronous === FULL);
}
