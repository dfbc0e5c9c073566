import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  acceptBatch,
  chainData,
  easyParams,
  mineChain,
  openChain,
  silentLog,
} from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VERSION } from '../../../../common/version.js';
import { RULE_SET, createParams, paramsOfRules } from '../../../../consensus/params.js';
import { backUp } from './backup.js';
import { BackupError } from './backup-file.js';
import { DATABASE_FILE } from '../data-files.js';
import { openDatabase } from '../database.js';
import { SCHEMA } from '../migrations.js';
import { restore } from './restore.js';
import { DataDirInUseError, DatabaseUnusableError } from '../storage-errors.js';

const BLOCKS = 60;

describe('backup and restore', () => {
  let dataDir: string;
  let target: string;
  let file: string;
  let acknowledged: string[];
  beforeEach(() => {
    dataDir = temporaryDirectory();
    target = temporaryDirectory();
    file = join(temporaryDirectory(), 'a.backup');
    acknowledged = [];
  });

  /** Runs `then` on an open node that has a sizeable chain and one pending entry, which was posted to it. */
  const withNode = async <T>(then: (node: ReturnType<typeof openChain>) => T | Promise<T>): Promise<T> => {
    const node = openChain({ dataDir });
    try {
      if (node.chain.tip.height === 0) {
        acceptBatch(
          node.chain,
          mineChain(node.chain.genesis, BLOCKS, (index) => [`${index} ${'x'.repeat(9_000)}`]).blocks,
        );
        const posted = node.mempool.submit('waits');
        // Force the mempool to commit the entry now. Its commit timer would never fire, because the virtual clock does
        // not advance.
        node.mempool.stop();
        acknowledged.push((await posted).id);
      }
      return await then(node);
    } finally {
      node.close();
    }
  };
  it.each([
    ['letters', 'b'.repeat(255)],
    ['three-byte characters', '✓'.repeat(85)],
  ])('supports the longest file name that the file system allows, made of %s', async (_, name) => {
    await withNode(() => undefined);
    const long = join(target, name);
    await backUp({ dataDir, file: long });
    expect(readdirSync(target)).toEqual([name]);
    rmSync(dataDir, { recursive: true });
    const { height } = await restore({ file: long, dataDir, params: easyParams });
    expect(height).toBe(BLOCKS);
  });

  const restored = (): { tip: string; data: string[]; waiting: string[] } => {
    const node = openChain({ dataDir: target });
    const { chain, mempool } = node;
    const found = { tip: chain.tip.hash, data: chainData(chain), waiting: mempool.ids() };
    node.close();
    return found;
  };
  const failure = async (options: Partial<Parameters<typeof backUp>[0]> = {}): Promise<unknown> => {
    const before = readdirSync(join(file, '..'));
    const error = await backUp({ dataDir, file, ...options }).then(
      () => undefined,
      (reason: unknown) => reason,
    );
    expect(readdirSync(join(file, '..'))).toEqual(before);
    return error;
  };

  it('restores the chain and mempool from a running or a stopped node', async () => {
    const image = await withNode(async ({ chain, mempool }) => {
      const summary = await backUp({ dataDir, file });
      expect(summary).toMatchObject({ height: BLOCKS, tip: chain.tip.hash, genesis: chain.genesis.hash });
      expect(summary).toMatchObject({ entries: 1, acknowledged: 1, bytes: readFileSync(file).length });
      return { tip: chain.tip.hash, data: chainData(chain), waiting: mempool.ids() };
    });
    expect(image.waiting).toEqual(acknowledged);
    const cold = join(temporaryDirectory(), 'cold.backup');
    await backUp({ dataDir, file: cold });
    for (const backup of [file, cold]) {
      target = temporaryDirectory();
      expect(await restore({ file: backup, dataDir: target, params: easyParams })).toMatchObject({ height: BLOCKS });
      expect(readdirSync(target).toSorted()).toEqual([DATABASE_FILE, 'node.lock']);
      expect(restored()).toEqual(image);
    }
  });

  it('writes a single file that can be read without write access', async () => {
    await withNode(() => backUp({ dataDir, file }));
    expect(readdirSync(join(file, '..'))).toEqual(['a.backup']);
    const database = new Sqlite(file, { readonly: true });
    expect(database.pragma('journal_mode', { simple: true })).toBe('delete');
    expect(database.pragma('integrity_check', { simple: true })).toBe('ok');
    database.close();
    expect(readdirSync(join(file, '..'))).toEqual(['a.backup']);
  });

  it('takes a snapshot of the moment it started, and finishes however busily the node writes', async () => {
    await withNode(async ({ chain, database }) => {
      const before = chain.tip.hash;
      const insert = database.prepare('INSERT INTO meta (key, value) VALUES (?, ?)');
      const insertRows = (name: string, rows: number, bytes: number): void => {
        for (let row = 0; row < rows; row++) insert.run(`${name} ${row}`, Buffer.alloc(bytes));
      };
      database.transaction(() => insertRows('before', 12, 2 * 1024 * 1024))();
      const totals = new Set<number>();
      let steps = 0;
      const onProgress = (_done: number, total: number): void => {
        totals.add(total);
        insertRows(`during ${steps++}`, 10, 2_000);
      };
      const summary = await backUp({ dataDir, file, onProgress });
      expect(steps).toBeGreaterThanOrEqual(5);
      expect(totals.size).toBe(1);
      expect(summary.tip).toBe(before);
      const copy = new Sqlite(file, { readonly: true });
      const count = 'SELECT count(*) FROM meta WHERE key LIKE ?';
      expect(copy.prepare(count).pluck().get('before %')).toBe(12);
      expect(copy.prepare(count).pluck().get('during %')).toBe(0);
      expect(database.prepare(count).pluck().get('during %')).toBe(steps * 10);
      copy.close();
    });
  });

  it('uses names literally, including surrounding spaces', async () => {
    await withNode(() => undefined);
    const before = process.cwd();
    try {
      process.chdir(target);
      await backUp({ dataDir, file: ' a.backup ' });
      expect(readdirSync('.')).toEqual([' a.backup ']);
      await restore({ file: ' a.backup ', dataDir: ' data ', params: easyParams });
      expect(readdirSync(' data ').toSorted()).toEqual([DATABASE_FILE, 'node.lock']);
    } finally {
      process.chdir(before);
    }
  });

  it('overwrites an existing file only if forced', async () => {
    await withNode(() => undefined);
    writeFileSync(file, 'precious');
    expect(await failure()).toEqual(
      new BackupError(`${file} already exists: give another name, or --force to replace it`),
    );
    expect(readFileSync(file, 'utf8')).toBe('precious');
    await backUp({ dataDir, file, isForced: true });
    expect((await restore({ file, dataDir: target, params: easyParams })).height).toBe(BLOCKS);
  });

  // A backup named like the journal would be mistaken by SQLite for a corrupt journal and deleted.
  it.each([DATABASE_FILE, `${DATABASE_FILE}-wal`, `${DATABASE_FILE}-journal`, 'node.lock'])(
    "does not overwrite the node's own %s",
    async (name) => {
      await withNode(async () => {
        const own = join(dataDir, '.', name);
        expect(await failure({ file: own, isForced: true })).toEqual(
          new BackupError(`${own} is one of the node's own files: give the backup another name`),
        );
      });
    },
  );

  it('explains what is wrong with the destination', async () => {
    await withNode(() => undefined);
    expect(String(await failure({ file: join(file, 'b', 'c') }))).toMatch(/there is no directory .* for c: create it$/);
    writeFileSync(join(target, 'a'), '');
    expect(String(await failure({ file: join(target, 'a', 'b') }))).toMatch(
      /there is no directory .*a for b: create it$/,
    );
    expect(String(await failure({ file: target, isForced: true }))).toMatch(/is a directory: give the name of a file/);
    execFileSync('mkfifo', [file]);
    expect(String(await failure({ isForced: true }))).toMatch(/a\.backup is not a regular file: give the name of one$/);
    expect(statSync(file).isFIFO()).toBe(true);
    expect(String(await failure({ file: '/proc/node.backup' }))).toMatch(/^BackupError: \/proc\/node\.backup [^\n]+$/);
    expect(String(await failure({ dataDir: join(dataDir, 'none') }))).toMatch(/there is no database .*none\/node\.db/);
  });

  it('announces the integrity check before the backup gets its name', async () => {
    await withNode(async () => {
      const announced: unknown[] = [];
      const { bytes } = await backUp({ dataDir, file, onCheck: (size) => announced.push(size, existsSync(file)) });
      expect(announced).toEqual([bytes, false]);
    });
  });

  it('leaves nothing behind when aborted', async () => {
    await withNode(async ({ database }) => {
      const insert = database.prepare('INSERT INTO meta (key, value) VALUES (?, ?)');
      for (let row = 0; row < 6; row++) insert.run(`row ${row}`, Buffer.alloc(2 * 1024 * 1024));
      const controller = new AbortController();
      let steps = 0;
      const onProgress = (): void => {
        steps++;
        controller.abort();
      };
      expect(await failure({ signal: controller.signal, onProgress })).toEqual(
        new BackupError('stopped: no backup was made'),
      );
      expect(steps).toBe(1);
    });
  });

  it('refuses to back up a corrupt database', async () => {
    await withNode(() => undefined);
    const database = join(dataDir, DATABASE_FILE);
    const image = readFileSync(database);
    image.fill(0xab, 4096 * 40, 4096 * 80);
    writeFileSync(database, image);
    expect(String(await failure())).toMatch(/^BackupError: no backup was made: .*node\.db is corrupt: [^\n]+$/);
    writeFileSync(database, 'garbage '.repeat(1_000));
    expect(String(await failure())).toMatch(/node\.db is not a backup of a minichain node|node\.db [^\n]+$/);
  });

  describe('restore', () => {
    const attempt = async (options: Partial<Parameters<typeof restore>[0]> = {}): Promise<unknown> => {
      const before = existsSync(target) ? readdirSync(target) : [];
      try {
        await restore({ file, dataDir: target, params: easyParams, ...options });
      } catch (error) {
        const after = existsSync(target) ? readdirSync(target).filter((name) => name !== 'node.lock') : [];
        expect(after).toEqual(before.filter((name) => name !== 'node.lock'));
        return error;
      }
      return undefined;
    };
    beforeEach(() => withNode(() => backUp({ dataDir, file })));

    it('reports its progress', async () => {
      const reported: [number, number][] = [];
      expect(await attempt({ onProgress: (...progress) => reported.push(progress) })).toBeUndefined();
      const { size } = statSync(file);
      expect(reported.at(-1)).toEqual([size, size]);
    });

    it('creates the data directory', async () => {
      target = join(target, 'made', 'for', 'it');
      expect(await attempt()).toBeUndefined();
      expect(restored().data).toHaveLength(BLOCKS);
    });

    it('does not overwrite a database, or a WAL or journal without a database', async () => {
      expect(await attempt()).toBeUndefined();
      const image = readFileSync(join(target, DATABASE_FILE));
      expect(await attempt()).toEqual(
        new BackupError(
          `${join(target, DATABASE_FILE)} already exists: restore into an empty data directory, or move the node.db files away first, and keep them. Peers may lack entries that were pending on this node: see "Save pending entries" in docs/backup.md`,
        ),
      );
      expect(readFileSync(join(target, DATABASE_FILE)).equals(image)).toBe(true);
      target = temporaryDirectory();
      writeFileSync(join(target, 'node.db-wal'), 'x');
      expect(String(await attempt())).toContain('node.db-wal already exists');
      target = temporaryDirectory();
      writeFileSync(join(target, 'node.db-journal'), 'x');
      expect(String(await attempt())).toContain('node.db-journal already exists');
    });

    it('refuses the data directory of a running node', async () => {
      const running = openDatabase(target, silentLog);
      expect(await attempt()).toBeInstanceOf(DataDirInUseError);
      running.close();
    });

    it('refuses a backup of another network', async () => {
      const params = createParams({ network: 'another', difficulty: 0 });
      expect(String(await attempt({ params }))).toMatch(
        /belongs to another network: its genesis is [0-9a-f]{64}, network "another"/,
      );
    });

    it('refuses a backup that differs in fast blocks, and names the setting', async () => {
      const params = paramsOfRules({ ...easyParams, ruleSet: RULE_SET, fastBlocks: true });
      expect(String(await attempt({ params }))).toContain('made with blockchain.fast_blocks = false');
    });

    it('refuses a backup that was made under other rules, and says so', async () => {
      dataDir = temporaryDirectory();
      file = join(dataDir, 'other.backup');
      openChain({ dataDir, params: paramsOfRules({ ...easyParams, ruleSet: RULE_SET - 1 }) }).close();
      await backUp({ dataDir, file });
      expect(String(await attempt())).toMatch(
        new RegExp(`was made under rule set ${RULE_SET - 1}, this is minichain ${VERSION} with rule set ${RULE_SET}`),
      );
    });

    it.each([
      ['is truncated', () => truncateSync(file, 4096 * 30), /is corrupt: /],
      [
        'was changed',
        () => {
          const image = readFileSync(file);
          image.fill(0xab, 4096 * 40, 4096 * 60);
          writeFileSync(file, image);
        },
        /is corrupt: /,
      ],
      ['is not a database', () => writeFileSync(file, 'garbage '.repeat(1_000)), /is not a backup of a minichain node/],
      ['is empty', () => writeFileSync(file, ''), /is not a backup of a minichain node/],
      [
        'belongs to another program',
        () => {
          writeFileSync(file, '');
          new Sqlite(file).exec('CREATE TABLE t (x)').close();
        },
        /is not a backup of a minichain node/,
      ],
      [
        'belongs to another program that uses the same schema version',
        () => {
          writeFileSync(file, '');
          const database = new Sqlite(file).exec('CREATE TABLE t (x)');
          database.pragma(`user_version = ${SCHEMA}`);
          database.close();
        },
        /is not a backup of a minichain node/,
      ],
      [
        'is a pipe',
        () => {
          rmSync(file);
          execFileSync('mkfifo', [file]);
        },
        /is not a regular file: save its content to a file first$/,
      ],
      [
        'comes from a newer version',
        () => {
          const database = new Sqlite(file);
          database.pragma('user_version = 1000');
          database.close();
        },
        /has schema 1000/,
      ],
    ])('refuses a file that %s', async (_what, spoil, expected) => {
      spoil();
      const error = await attempt();
      expect(error).toSatisfy((one) => one instanceof BackupError || one instanceof DatabaseUnusableError);
      expect(String(error)).toMatch(expected);
      expect(String(error)).not.toContain('\n');
    });

    it('refuses a missing file, a directory, and the files of a running node', async () => {
      expect(String(await attempt({ file: join(file, '..', 'none') }))).toMatch(/none does not exist$/);
      expect(String(await attempt({ file: dataDir }))).toMatch(/is a directory: give the name of a backup in it$/);
      const running = openDatabase(dataDir, silentLog);
      running.exec("INSERT INTO meta VALUES ('k', 1)");
      expect(String(await attempt({ file: join(dataDir, DATABASE_FILE) }))).toMatch(
        /is not a backup but a node's database/,
      );
      running.close();
    });

    it('accepts a read-only backup and leaves it unchanged', async () => {
      chmodSync(file, 0o440);
      const image = readFileSync(file);
      expect(await attempt()).toBeUndefined();
      expect(statSync(join(target, DATABASE_FILE)).mode & 0o777).toBe(0o600);
      expect(readFileSync(file).equals(image)).toBe(true);
      expect(restored().waiting).toEqual(acknowledged);
    });

    it('replaces the partial file that a killed restore left behind', async () => {
      mkdirSync(target, { recursive: true });
      cpSync(file, join(target, 'node.db.restore'));
      truncateSync(join(target, 'node.db.restore'), 5_000);
      await restore({ file, dataDir: target, params: easyParams });
      expect(restored().data).toHaveLength(BLOCKS);
      expect(readdirSync(target).toSorted()).toEqual([DATABASE_FILE, 'node.lock']);
    });
  });
});
