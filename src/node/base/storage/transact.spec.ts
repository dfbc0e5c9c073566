import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { pino } from 'pino';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { openDatabase, type Database } from './database.js';
import { syncOpenFile } from '../../../common/files/sync-file.js';
import { createReadTogether, createTransact, type Transact } from './transact.js';

vi.mock('../../../common/files/sync-file.js', { spy: true });

let database: Database;
let transact: Transact;

beforeEach(() => {
  database = openDatabase(temporaryDirectory(), pino({ level: 'silent' }));
  onTestFinished(() => void database.close());
  transact = createTransact(database);
  vi.clearAllMocks();
});

const put = (value: number): unknown => database.prepare(`REPLACE INTO meta VALUES ('answer', ?)`).run(value);
const answer = (): unknown => database.prepare(`SELECT value FROM meta WHERE key = 'answer'`).pluck().get();
const synchronous = (): unknown => database.pragma('synchronous', { simple: true });
const [NORMAL, FULL] = [1, 2];

describe('a commit', () => {
  it.each([
    ['now', FULL],
    ['soon', NORMAL],
  ] as const)('with durability "%s" uses the matching synchronous mode', (durability, expected) => {
    let within: unknown;
    transact(() => {
      put(42);
      within = synchronous();
    }, durability);
    expect({ within, after: synchronous(), answer: answer() }).toEqual({ within: expected, after: FULL, answer: 42 });
  });

  it('is rolled back if the work throws, and full durability is restored', () => {
    put(1);
    const fail = (): void => {
      put(2);
      throw new Error('no');
    };
    for (const durability of ['now', 'soon'] as const) expect(() => transact(fail, durability)).toThrow('no');
    expect({ answer: answer(), synchronous: synchronous() }).toEqual({ answer: 1, synchronous: FULL });
  });

  it('that changes nothing syncs the earlier commits, because SQLite does not', () => {
    transact(() => put(1), 'soon');
    transact(() => put(2));
    expect(syncOpenFile).not.toHaveBeenCalled();
    transact(() => answer());
    expect(syncOpenFile).toHaveBeenCalledExactlyOnceWith(`${database.name}-wal`, expect.any(Number));
  });
});

describe('reads', () => {
  it('share a transaction, and reuse one that is already open', () => {
    const readTogether = createReadTogether(database);
    put(7);
    const read = (): unknown => [database.inTransaction, answer()];
    expect(readTogether(read)).toEqual([true, 7]);
    expect(database.inTransaction).toBe(false);
    transact(() => expect(readTogether(read)).toEqual([true, 7]));
    expect(() =>
      readTogether(() => {
        throw new Error('no');
      }),
    ).toThrow('no');
    expect(database.inTransaction).toBe(false);
  });
});
