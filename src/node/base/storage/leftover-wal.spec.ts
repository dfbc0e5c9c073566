import { cpSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { failCheckpoints } from '../../../../test/support/fail-checkpoints.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { SyncFailedError } from '../../../common/files/sync-file.js';
import { DATABASE_FILE } from './data-files.js';
import { openDatabase, type Database } from './database.js';
import { openStoredText } from './stored-text.js';
import { createTransact } from './transact.js';

const log = pino({ level: 'silent' });

function open(dataDir: string): Database {
  const database = openDatabase(dataDir, log);
  onTestFinished(() => void database.close());
  return database;
}

it('after a failed sync, nothing is committed or checkpointed until the next start empties the WAL', () => {
  const dataDir = temporaryDirectory();
  const database = open(dataDir);
  const text = openStoredText(database, 'member_history');
  text.save('before', 'now');
  const fail = (): never => {
    throw new Sqlite.SqliteError('disk I/O error', 'SQLITE_IOERR_FSYNC');
  };
  expect(() => createTransact(database)(fail)).toThrow(SyncFailedError);
  for (const durability of ['now', 'soon'] as const) {
    expect(() => text.save('after', durability)).toThrow(SyncFailedError);
  }
  const content = readFileSync(database.name);
  database.close();
  expect(readFileSync(database.name).equals(content)).toBe(true);

  expect(openStoredText(open(dataDir), 'member_history').load()).toBe('before');
  expect(statSync(`${database.name}-wal`).size).toBe(0);
});

it('a reader that outlasts a clean stop does not prevent the next start', () => {
  const dataDir = temporaryDirectory();
  const database = open(dataDir);
  const reader = new Sqlite(database.name, { readonly: true });
  onTestFinished(() => void reader.close());
  reader.exec('BEGIN; SELECT count(*) FROM meta');
  openStoredText(database, 'member_history').save('kept', 'now');
  database.close();
  expect(openStoredText(open(dataDir), 'member_history').load()).toBe('kept');
});

/** Returns a data directory as a killed node leaves it, in which checkpoints fail with this code. */
function killedNode(code: string): string {
  const [running, dataDir] = [temporaryDirectory(), temporaryDirectory()];
  openStoredText(open(running), 'member_history').save('kept', 'now');
  cpSync(running, dataDir, { recursive: true });
  failCheckpoints(join(dataDir, DATABASE_FILE), code);
  return dataDir;
}

it.each([
  ['the disk is full', 'SQLITE_FULL'],
  ['the quota is exhausted', 'SQLITE_IOERR_WRITE'],
])('a killed node starts although %s', (_, code) => {
  expect(openStoredText(open(killedNode(code)), 'member_history').load()).toBe('kept');
});

it('a killed node does not start if the sync of its checkpoint fails', () => {
  expect(() => open(killedNode('SQLITE_IOERR_FSYNC'))).toThrow(/cannot be used/);
});
