import { spawn, type ChildProcess } from 'node:child_process';
import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
  rmdirSync,
  symlinkSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLog } from '../../../../test/support/chain-builders.js';
import { DATABASE_FILE, LOCK_FILE } from './data-files.js';
import { checkFiles, openDatabase, type Database } from './database.js';
import { DataDirUnusableError } from './data-dir.js';
import { SCHEMA } from './migrations.js';
import { DataDirInUseError, DatabaseDamagedError, DatabaseUnusableError } from './storage-errors.js';

let dataDir: string;
let opened: Database[];

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'minichain-storage-'));
  opened = [];
});

afterEach(() => {
  for (const database of opened) database.close();
  rmSync(dataDir, { recursive: true });
});

function open(directory = dataDir): Database {
  const database = openDatabase(directory, silentLog);
  opened.push(database);
  return database;
}

/** Fills the database to a few hundred pages and closes it. */
function fillAndClose(): string {
  const database = open();
  const insert = database.prepare('INSERT INTO mempool (id, acknowledged, bytes) VALUES (?, 1, ?)');
  database.transaction(() => {
    for (let i = 0; i < 300; i++) insert.run(Buffer.from(`id ${i}`), Buffer.alloc(2_000, i));
  })();
  opened.pop()!.close();
  return join(dataDir, DATABASE_FILE);
}

describe('openDatabase', () => {
  it('creates a missing directory, and keeps committed data', () => {
    const directory = join(dataDir, 'a', 'b');
    open(directory).prepare(`INSERT INTO meta VALUES ('answer', 42)`).run();
    opened.pop()!.close();
    expect(open(directory).prepare('SELECT value FROM meta').pluck().get()).toBe(42);
  });

  it('is durable at each commit: WAL with synchronous=FULL, foreign keys on', () => {
    const database = open();
    expect(database.pragma('journal_mode', { simple: true })).toBe('wal');
    expect(database.pragma('synchronous', { simple: true })).toBe(2);
    expect(database.pragma('foreign_keys', { simple: true })).toBe(1);
  });

  it('opens any number of independent in-memory databases without creating a file', () => {
    open(':memory:').exec(`INSERT INTO meta VALUES ('a', 1)`);
    expect(open(':memory:').prepare('SELECT count(*) FROM meta').pluck().get()).toBe(0);
    expect(readdirSync(dataDir)).toEqual([]);
  });

  it('rejects a database from an earlier minichain with a one-line message, and leaves it unchanged', () => {
    open().pragma('user_version = 1');
    opened.pop()!.close();
    for (let time = 0; time < 2; time++) {
      expect(() => open()).toThrow(DatabaseUnusableError);
      expect(() => open()).toThrow(/^database .*node\.db was written by an earlier minichain .*move the file away/);
    }
  });

  it('applies every migration once', () => {
    open();
    opened.pop()!.close();
    expect(open().pragma('user_version', { simple: true })).toBe(SCHEMA);
  });

  it('rejects a database from a newer minichain, and leaves it unchanged', () => {
    open().pragma('user_version = 1000');
    opened.pop()!.close();
    expect(() => open()).toThrow(DatabaseUnusableError);
    expect(() => open()).toThrow(/schema 1000, this minichain knows \d+/);
  });
});

describe('the lock of the data directory', () => {
  it('rejects a second node in the same process, names the directory, and is released by close()', () => {
    open();
    expect(() => open()).toThrow(DataDirInUseError);
    expect(() => open()).toThrow(dataDir);
    opened.pop()!.close();
    expect(() => open()).not.toThrow();
  });

  it('excludes this process while another holds it, and is released by kill -9', async () => {
    const child = await holdInChild();
    try {
      expect(() => open()).toThrow(DataDirInUseError);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    expect(() => open()).not.toThrow();
  });

  it('excludes a child process while this process holds it', async () => {
    open();
    await expect(holdInChild()).rejects.toThrow('SQLITE_BUSY');
  });

  it('is released if opening fails', () => {
    writeFileSync(join(dataDir, DATABASE_FILE), 'no database at all'.repeat(100));
    expect(() => open()).toThrow(DatabaseDamagedError);
    rmSync(join(dataDir, DATABASE_FILE));
    expect(() => open()).not.toThrow();
  });

  /**
   * Starts a process that takes the lock the way openDatabase() does. The code is repeated because the child cannot
   * load TypeScript.
   */
  async function holdInChild(): Promise<ChildProcess> {
    const script = `
      const Sqlite = require('better-sqlite3');
      const lock = new Sqlite(process.argv[1], { timeout: 0 });
      try { lock.exec('BEGIN EXCLUSIVE'); } catch (error) { console.log(error.code); process.exit(1); }
      console.log('held');
      setInterval(() => lock.open, 1000);`;
    const child = spawn(process.execPath, ['-e', script, join(dataDir, LOCK_FILE)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [said] = (await once(child.stdout, 'data')) as [Buffer];
    if (said.toString().trim() !== 'held') throw new Error(said.toString());
    return child;
  }
});

describe('a database that cannot be opened', () => {
  it.each([DATABASE_FILE, LOCK_FILE])('is reported with the name of the file that is in the way: %s', (name) => {
    mkdirSync(join(dataDir, name));
    expect(() => open()).toThrow(DataDirUnusableError);
    expect(() => open()).toThrow(join(dataDir, name));
    rmdirSync(join(dataDir, name));
    expect(() => open()).not.toThrow();
  });
});

describe('a symbolic link', () => {
  it('is rejected as the data directory if it dangles, with the remedy', () => {
    const link = join(dataDir, 'link');
    symlinkSync('/not/there', link);
    expect(() => open(link)).toThrow(DataDirUnusableError);
    expect(() => open(link)).toThrow(
      /^data directory \S+link is a symbolic link to \/not\/there, which does not exist: create that directory, or set [^\n]+$/,
    );
  });

  it.each([DATABASE_FILE, LOCK_FILE])('is rejected as %s if it dangles', (name) => {
    symlinkSync('/not/there', join(dataDir, name));
    expect(() => open()).toThrow(/^database file \S+ is a symbolic link to \/not\/there, .*: remove the link/);
  });

  it('is followed if its target exists', () => {
    mkdirSync(join(dataDir, 'real'));
    symlinkSync(join(dataDir, 'real'), join(dataDir, 'link'));
    expect(() => open(join(dataDir, 'link'))).not.toThrow();
  });
});

it('opens a data directory whose name begins or ends with a space', () => {
  const before = process.cwd();
  try {
    process.chdir(dataDir);
    for (const name of [' leading', 'trailing ']) {
      open(name);
      expect(readdirSync(name)).toContain(DATABASE_FILE);
    }
  } finally {
    process.chdir(before);
  }
});

describe('a corrupt database', () => {
  it.each([
    ['is not a database', (file: string) => writeFileSync(file, 'garbage '.repeat(1_000))],
    ['is truncated', (file: string) => truncate(file, Math.floor(statSync(file).size / 2))],
    ['was overwritten in the middle', (file: string) => overwrite(file, 4096 * 20, Buffer.alloc(4096 * 40, 0xab))],
  ])('that %s is rejected with its name and the remedy', (_what, damage) => {
    const file = fillAndClose();
    damage(file);
    expect(() => open()).toThrow(DatabaseDamagedError);
    expect(() => open()).toThrow(file);
    // The message must be a single line.
    expect(() => open()).toThrow(/^database \S+ is corrupt: [^\n]+\. To recover: run `minichain reindex`[^\n]*$/);
  });

  it('names the lock file if that is the corrupt file', () => {
    writeFileSync(join(dataDir, LOCK_FILE), 'garbage '.repeat(1_000));
    expect(() => open()).toThrow(join(dataDir, LOCK_FILE));
    expect(() => open()).toThrow(/delete it/);
  });

  function truncate(file: string, bytes: number): void {
    const handle = openSync(file, 'r+');
    ftruncateSync(handle, bytes);
    closeSync(handle);
  }

  function overwrite(file: string, position: number, bytes: Buffer): void {
    const handle = openSync(file, 'r+');
    writeSync(handle, bytes, 0, bytes.length, position);
    closeSync(handle);
  }
});

it('does not report the data directory as lost after closing the database', () => {
  const database = open().close();
  expect(() => checkFiles(database)).not.toThrow();
});
