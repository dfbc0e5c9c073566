import {
  copyFileSync,
  existsSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { easyParams, silentLog } from '../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { loadChain } from '../../core/chain/loading/load-chain.js';
import { systemClock } from '../common/time/clock.js';
import { reindex } from '../../maintenance/reindex.js';
import { backUp } from './backup/backup.js';
import { DATABASE_FILE, NODE_KEY_FILE } from './data-files.js';
import { openDatabase } from './database.js';
import { restore } from './backup/restore.js';
import { DatabaseDamagedError } from './storage-errors.js';

interface Rig {
  readonly dataDir: string;
  readonly file: string;
  /** Opens the database and reports whether it has the row that `ranBefore` wrote. */
  readonly start: () => boolean;
}

function rig(): Rig {
  const dataDir = temporaryDirectory();
  const start = (): boolean => {
    const database = openDatabase(dataDir, silentLog);
    try {
      return database.prepare(`SELECT count(*) FROM meta WHERE key = 'old'`).pluck().get() === 1;
    } finally {
      database.close();
    }
  };
  return { dataDir, file: join(dataDir, DATABASE_FILE), start };
}

/** Creates a data directory as a node leaves it. With `kill`, the data is still in the WAL. */
function ranBefore({ kill = false } = {}): Rig {
  const left = rig();
  const database = openDatabase(left.dataDir, silentLog);
  database.exec(`INSERT INTO meta VALUES ('old', 1)`);
  const copies = kill ? [left.file, `${left.file}-wal`] : [];
  for (const path of copies) copyFileSync(path, `${path}.copy`);
  database.close();
  for (const path of copies) renameSync(`${path}.copy`, path);
  writeFileSync(join(left.dataDir, NODE_KEY_FILE), 'a key');
  return left;
}

describe('a missing or empty database file', () => {
  it('counts as a first start, even after a start that was killed or with a provisioned key', () => {
    expect(rig().start()).toBe(false);
    const emptied = rig();
    writeFileSync(emptied.file, '');
    expect([emptied.start(), emptied.start()]).toEqual([false, false]);
    const given = rig();
    writeFileSync(join(given.dataDir, NODE_KEY_FILE), 'a key');
    writeFileSync(`${given.file}.new`, 'half a fi');
    expect([given.start(), given.start()]).toEqual([false, false]);
    expect(readdirSync(given.dataDir).sort()).toEqual([DATABASE_FILE, NODE_KEY_FILE, 'node.lock']);
  });

  it('gets its name only after its first page is written', () => {
    const first = rig();
    expect(first.start()).toBe(false);
    const database = openDatabase(first.dataDir, silentLog);
    expect(statSync(first.file).size).toBeGreaterThan(0);
    database.close();
  });

  it.each([0, 1])(
    'is reported as a lost chain, with the remedy, if a key shows that the node ran: %i bytes',
    (bytes) => {
      const lost = ranBefore();
      truncateSync(lost.file, bytes);
      for (let time = 0; time < 2; time++) {
        expect(lost.start).toThrow(DatabaseDamagedError);
        expect(lost.start).toThrow(/^database \S+node\.db is corrupt: it is empty, but .*node\.key shows/);
        expect(lost.start).toThrow(
          /restore a backup with `minichain restore`, or delete the empty file.*Peers may lack entries/,
        );
      }
      expect(statSync(lost.file).size).toBe(bytes);
      rmSync(lost.file);
      expect(lost.start()).toBe(false);
    },
  );

  it.each(['empty', 'missing'])('is rejected if its WAL exists, which SQLite would delete: %s', (state) => {
    const lost = ranBefore({ kill: true });
    const whole = `${lost.file}.whole`;
    renameSync(lost.file, whole);
    if (state === 'empty') writeFileSync(lost.file, '');
    expect(lost.start).toThrow(/node\.db-wal exists\. To recover: put the file back/);
    renameSync(whole, lost.file);
    expect(lost.start()).toBe(true);
  });

  it('is rejected if a restore did not finish', () => {
    const half = rig();
    writeFileSync(`${half.file}.restore`, 'half of it');
    expect(half.start).toThrow(/since a restore did not finish. To recover: run `minichain restore` again/);
    expect(existsSync(half.file)).toBe(false);
  });

  it.each([2, 100, 4_096, 8_192])('is reported as corrupt if it was truncated to %i bytes', (bytes) => {
    const cut = ranBefore();
    truncateSync(cut.file, bytes);
    expect(cut.start).toThrow(DatabaseDamagedError);
    expect(statSync(cut.file).size).toBe(bytes);
  });
});

describe('an empty database file', () => {
  it('cannot be backed up or reindexed, but can be replaced by a restore', async () => {
    const empty = rig();
    writeFileSync(empty.file, '');
    const { dataDir } = empty;
    const copy = join(temporaryDirectory(), 'copy.db');
    await expect(backUp({ dataDir, file: copy })).rejects.toThrow(/node\.db is empty: no backup was made$/);
    await expect(reindex({ dataDir, params: easyParams, log: silentLog })).rejects.toThrow(
      /is empty: restore a backup/,
    );
    const source = temporaryDirectory();
    const database = openDatabase(source, silentLog);
    loadChain(database, easyParams, systemClock.nowMs());
    database.close();
    await backUp({ dataDir: source, file: copy });
    expect(await restore({ file: copy, dataDir, params: easyParams })).toMatchObject({ height: 0 });
    expect(empty.start()).toBe(false);
  });
});
