import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { silentLog } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { Connection } from '../../../../node/base/storage/database-file.js';
import { openDatabase, type Database } from '../../../../node/base/storage/database.js';
import { DatabaseBusyError } from '../../../../node/base/storage/storage-errors.js';
import { BATCH_INTERVAL_MS, WriteBatch } from './write-batch.js';

let clock: VirtualClock;
let batch: WriteBatch;
let faults: Error[];
/** Another program's connection, which sees only what is committed. */
let other: Database;
let writeRow: (name: string) => () => void;

beforeEach(() => {
  const database = openDatabase(temporaryDirectory(), silentLog);
  database.exec('CREATE TABLE written (name TEXT)');
  other = new Connection(database.name);
  onTestFinished(() => {
    other.close();
    database.close();
  });
  clock = new VirtualClock();
  faults = [];
  batch = new WriteBatch(database, clock, (error) => faults.push(error));
  writeRow = (name) => () => void database.prepare('INSERT INTO written VALUES (?)').run(name);
});

const committed = (): unknown[] => other.prepare('SELECT name FROM written').pluck().all();

it('commits the first write after a pause at once, and each later one once at the end of the interval', async () => {
  const [first, second, third] = [writeRow('first'), writeRow('second'), writeRow('third')];
  for (const work of [first, second, third, second]) batch.write(work);
  await clock.advance(BATCH_INTERVAL_MS - 1);
  expect(committed()).toEqual(['first']);
  await clock.advance(1);
  expect(committed()).toEqual(['first', 'second', 'third']);
  await clock.advance(BATCH_INTERVAL_MS);
  batch.write(first);
  expect(committed()).toEqual(['first', 'second', 'third', 'first']);
});

it('reports a lock once, fails new writes while it lasts, and commits everything afterwards', async () => {
  batch.write(writeRow('first'));
  batch.write(writeRow('waits'));
  other.exec('BEGIN IMMEDIATE');
  await clock.advance(10_000);
  expect(faults).toEqual([expect.any(DatabaseBusyError)]);
  expect(() => batch.write(writeRow('fails'))).toThrow(DatabaseBusyError);
  other.exec('ROLLBACK');
  await clock.advance(10_000);
  expect(committed()).toEqual(['first', 'waits', 'fails']);
});

it('commits the waiting writes when it stops, and later ones at once', () => {
  batch.write(writeRow('first'));
  batch.write(writeRow('waits'));
  batch.stop();
  expect(committed()).toEqual(['first', 'waits']);
  batch.write(writeRow('late'));
  expect(committed()).toEqual(['first', 'waits', 'late']);
});
