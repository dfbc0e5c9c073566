import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { loadSqlite } from '../../src/playground/tab/replacements/better-sqlite3.js';

/** Prepares the browser's replacement of better-sqlite3 for use under Node.js. */
export function loadSqliteWasm(): Promise<void> {
  const file = createRequire(import.meta.url).resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm');
  return loadSqlite(new Uint8Array(readFileSync(file)).buffer);
}
