import { copyFileSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { acceptBatch, easyParams, mineChain, openChain, silentLog } from '../../../../test/support/chain-builders.js';
import { run } from '../../../../test/support/cli-rig.js';
import { brokenRow, overwrittenPage } from '../../../../test/support/damage.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { checkData } from '../../maintenance/check-data.js';
import { reindex, type ReindexSummary } from '../../maintenance/reindex.js';
import { backUp } from './backup/backup.js';
import { copyTables } from './backup/copy-tables.js';
import { DATABASE_FILE } from './data-files.js';
import { Connection } from './database-file.js';
import { openDatabase, type Database } from './database.js';
import { restore } from './backup/restore.js';
import { tableNames } from './table-schema.js';
import { TABLES } from './tables.js';

const RELEASED_SCHEMA_6 = [
  'blocks (id INTEGER PRIMARY KEY, height INTEGER NOT NULL, received_ms INTEGER NOT NULL, body_crc INTEGER NOT NULL, header BLOB NOT NULL, body BLOB NOT NULL) STRICT',
  'tree_pages (number INTEGER PRIMARY KEY, crc INTEGER NOT NULL, hashes BLOB NOT NULL, links BLOB NOT NULL) STRICT',
  'chain_tip (one INTEGER PRIMARY KEY CHECK (one = 1), block_id INTEGER NOT NULL REFERENCES blocks (id), hash BLOB NOT NULL) STRICT',
  'entries (prefix INTEGER NOT NULL, place INTEGER NOT NULL, PRIMARY KEY (prefix, place)) STRICT, WITHOUT ROWID',
  'invalid_blocks (hash BLOB PRIMARY KEY, code TEXT NOT NULL) STRICT, WITHOUT ROWID',
  'mempool (sequence INTEGER PRIMARY KEY, id BLOB NOT NULL, acknowledged INTEGER NOT NULL, bytes BLOB NOT NULL) STRICT',
  'unsettled_blocks (block_id INTEGER PRIMARY KEY REFERENCES blocks (id)) STRICT',
  'peers (address TEXT PRIMARY KEY, key TEXT, node_id TEXT, source TEXT NOT NULL, last_seen_ms INTEGER) STRICT',
  'bans (subject TEXT PRIMARY KEY, until_ms INTEGER NOT NULL, code TEXT NOT NULL) STRICT',
  'meta (key TEXT PRIMARY KEY, value ANY) STRICT',
];
const DROP_OPTIONAL_TABLES = TABLES.filter(({ isRequired }) => !isRequired)
  .map(({ name }) => `DROP TABLE ${name};`)
  .join('');
const NUMBERS_TO_200 = 'WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 200)';
/**
 * A text long enough to span several SQLite overflow pages. The marker 'long row' lies on one of those pages, as
 * `brokenRow` requires.
 */
const LONG_TEXT = `hex(zeroblob(3000)) || 'long row' || hex(zeroblob(8000))`;

interface StoppedNode {
  readonly dataDir: string;
  readonly file: string;
}

/** A data directory with three blocks, after `sql` has run on its database. */
function stoppedNode(sql: string): StoppedNode {
  const dataDir = temporaryDirectory();
  const node = openChain({ dataDir });
  acceptBatch(node.chain, mineChain(node.chain.genesis, 3).blocks);
  node.close();
  const file = join(dataDir, DATABASE_FILE);
  new Connection(file).exec(sql).close();
  return { dataDir, file };
}

function select(file: string, sql: string): unknown[] {
  const database = new Connection(file);
  try {
    return database.prepare(sql).pluck().all();
  } finally {
    database.close();
  }
}

function emptyDatabase(): Database {
  const database = openDatabase(':memory:', silentLog);
  onTestFinished(() => void database.close());
  return database;
}

const rebuild = (dataDir: string): Promise<ReindexSummary> => reindex({ dataDir, params: easyParams, log: silentLog });

async function reindexOutput(dataDir: string): Promise<string> {
  const env = { MINICHAIN_NETWORK_NAME: easyParams.network, MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0' };
  const { code, out, err } = await run(['reindex', '--data-dir', dataDir], { env });
  expect({ code, err }).toEqual({ code: 0, err: '' });
  return out;
}

describe('the table registry', () => {
  it('has the only source files that create tables or indexes', () => {
    const root = join(import.meta.dirname, '../../..');
    const creates = /\bCREATE\s+((TEMP|TEMPORARY|VIRTUAL|UNIQUE)\s+)?(TABLE|INDEX)\b/i;
    const files = globSync('**/*.ts', { cwd: root })
      .filter((path) => !path.endsWith('.spec.ts'))
      .filter((path) => creates.test(readFileSync(join(root, path), 'utf8')));
    expect(files.toSorted()).toEqual(['log', 'storage'].map((folder) => join('node', 'base', folder, 'tables.ts')));
  });

  it('requires exactly the tables of the released schema 6', () => {
    const database = emptyDatabase().exec(DROP_OPTIONAL_TABLES);
    const normalise = (sql: string): string => sql.replaceAll(/--.*|\s+|CREATE TABLE/g, '');
    const found = database.prepare<[], string>('SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL').pluck().all();
    expect(found.map(normalise)).toEqual(RELEASED_SCHEMA_6.map(normalise));
    expect(database.pragma('user_version', { simple: true })).toBe(6);
  });

  it('creates one table for each entry', () => {
    expect(tableNames(emptyDatabase()).toSorted()).toEqual(TABLES.map(({ name }) => name).toSorted());
  });

  it('gives every copied table the rowid that salvage needs', () => {
    const database = emptyDatabase();
    for (const { name } of TABLES.filter(({ maintenance }) => maintenance === 'copy')) {
      expect(() => database.prepare(`SELECT rowid FROM ${name}`), name).not.toThrow();
    }
  });
});

describe('reindex', () => {
  it('copies the records in meta with their types, and drops cursors and derived rows', async () => {
    const { dataDir, file } = stoppedNode(`
      INSERT INTO meta VALUES ('member_saves', 9007199254740993), ('peer_anchors', 'a:1'), ('witness:key', x'01');
      INSERT INTO meta VALUES ('log_read_to', 'stale'), ('statements_read_to', 'stale');
      INSERT INTO log_sizes VALUES (1, 1)`);
    expect(await reindexOutput(dataDir)).toContain('Nothing was lost.');
    const meta = select(file, `SELECT key || '=' || quote(value) FROM meta`);
    expect(meta).toEqual(
      expect.arrayContaining(['member_saves=9007199254740993', "peer_anchors='a:1'", "witness:key=X'01'"]),
    );
    expect(meta.join()).not.toContain('stale');
    expect(select(file, 'SELECT size FROM log_sizes')).toEqual([]);
  });

  it('counts an unreadable row, and copies the rows after it', async () => {
    const { dataDir, file } = stoppedNode(`INSERT INTO past_votes VALUES (2, '[]'), (3, ${LONG_TEXT}), (4, '[]')`);
    brokenRow('long row')(file);
    const summary = await rebuild(dataDir);
    expect(summary).toMatchObject({ unreadable: 1, lostRows: [{ table: 'past_votes', rows: 1, isExact: true }] });
    expect(select(file, 'SELECT id FROM past_votes')).toEqual([2, 4]);
  });

  it.each([1, 100, 200])('loses only the corrupt page of a table with sparse keys: row %d', async (row) => {
    // Each row fills a page.
    const { dataDir, file } = stoppedNode(`
      PRAGMA secure_delete = ON;
      ${NUMBERS_TO_200} INSERT INTO log_signed SELECT n * 1000000000, n, 'row ' || n || '.' || hex(zeroblob(1500)) FROM numbers`);
    overwrittenPage(`row ${row}.`)(file);
    const output = await reindexOutput(dataDir);
    expect(output).toContain('an unknown number of rows of log_signed');
    expect(output).not.toContain('Nothing was lost');
    const others = Array.from({ length: 200 }, (_, index) => index + 1).filter((number) => number !== row);
    expect(select(file, 'SELECT time FROM log_signed')).toEqual(others);
  });

  it('counts the rows on a corrupt page if the table has an index', async () => {
    const { dataDir, file } = stoppedNode(
      `${NUMBERS_TO_200} INSERT INTO bans SELECT 'node:' || n, n, 'row ' || n || '.' || hex(zeroblob(100)) FROM numbers`,
    );
    overwrittenPage('row 100.')(file);
    const { lostRows } = await rebuild(dataDir);
    const kept = select(file, 'SELECT until_ms FROM bans');
    expect(kept).toContain(200);
    expect(lostRows).toEqual([{ table: 'bans', rows: 200 - kept.length, isExact: true }]);
  });

  it('reports invalid rows and a missing required table', async () => {
    const { dataDir, file } = stoppedNode(`
      DROP TABLE peers; DROP TABLE past_votes; CREATE TABLE past_votes (id, votes);
      INSERT INTO past_votes VALUES (2, NULL), (3, '[]')`);
    expect(await reindexOutput(dataDir)).toContain('an unknown number of rows of peers, 1 row of past_votes.');
    expect(select(file, 'SELECT id FROM past_votes')).toEqual([3]);
  });

  it('names the tables, columns and meta keys that it does not know', async () => {
    const { dataDir, file } = stoppedNode(`
      CREATE TABLE future (x); INSERT INTO meta VALUES ('future_key', 1);
      ALTER TABLE bans ADD COLUMN note TEXT; INSERT INTO bans VALUES ('node:a', 1, 'code', 'note')`);
    const output = await reindexOutput(dataDir);
    expect(output).toContain('does not know them: table "future", column "bans.note", meta key "future_key".');
    expect(output).not.toContain('Nothing was lost');
    expect(select(file, 'SELECT subject FROM bans')).toEqual(['node:a']);
  });

  it('fails instead of losing rows when the new database is full', async () => {
    const source = emptyDatabase().exec('INSERT INTO past_votes VALUES (2, hex(zeroblob(100000)))');
    const target = emptyDatabase();
    target.pragma('max_page_count = 1');
    await expect(copyTables(source, target, () => Promise.resolve())).rejects.toThrow(/full/);
  });
});

describe('backup, restore and check-data', () => {
  it.each([
    ['DROP TABLE bans', 'table bans is missing'],
    ['ALTER TABLE log_signed DROP COLUMN time', 'table log_signed has no column time of type INTEGER'],
    ['DROP TABLE log_sizes; CREATE TABLE log_sizes (height INTEGER, size TEXT)', 'has no column size of type INTEGER'],
  ])('reject a database after %s', async (sql, problem) => {
    const { dataDir, file } = stoppedNode(sql);
    const backup = join(temporaryDirectory(), 'backup');
    await expect(backUp({ dataDir, file: backup })).rejects.toThrow(problem);
    copyFileSync(file, backup);
    await expect(restore({ file: backup, dataDir: temporaryDirectory(), params: easyParams })).rejects.toThrow(problem);
    await expect(checkData(dataDir, () => undefined)).rejects.toThrow(problem);
  });

  it('reject a database with an unreadable row in an optional table', async () => {
    const { dataDir, file } = stoppedNode(`INSERT INTO past_votes VALUES (3, ${LONG_TEXT})`);
    brokenRow('long row')(file);
    await expect(backUp({ dataDir, file: join(dataDir, 'backup') })).rejects.toThrow('is corrupt');
    await expect(restore({ file, dataDir: temporaryDirectory(), params: easyParams })).rejects.toThrow('is corrupt');
    await expect(checkData(dataDir, () => undefined)).rejects.toThrow('is corrupt');
  });

  it('accept a database without the optional tables, and keep an unknown table', async () => {
    const { dataDir } = stoppedNode(`${DROP_OPTIONAL_TABLES} CREATE TABLE future (x); INSERT INTO future VALUES (7)`);
    const [backup, restored] = [join(dataDir, 'backup'), temporaryDirectory()];
    await backUp({ dataDir, file: backup });
    await restore({ file: backup, dataDir: restored, params: easyParams });
    expect(await checkData(restored, () => undefined)).toEqual({ blocks: 4, damaged: [] });
    expect(select(join(restored, DATABASE_FILE), 'SELECT x FROM future')).toEqual([7]);
    expect(await rebuild(restored)).toMatchObject({ unreadable: 0, lostRows: [] });
  });
});
