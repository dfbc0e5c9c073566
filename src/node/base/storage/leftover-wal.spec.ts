import { readFileSync, statSync } from 'node:fs';
import Sqlite from 'better-sqlite3';
import { pino } from 'pino';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { SyncFailedError } from '../../../common/sync-file.js';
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
