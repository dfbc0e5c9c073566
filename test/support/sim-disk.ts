import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { MEMBER_VOTES } from '../../src/node/base/config/member-files.js';
import { DATABASE_FILE } from '../../src/node/base/storage/data-files.js';
import { Connection, removeDatabaseFile } from '../../src/node/base/storage/database-file.js';
import type { Database } from '../../src/node/base/storage/database.js';

export const DISK_FAULTS = ['record: no space', 'record: sync fails', 'database: no space'] as const;
export type DiskFault = (typeof DISK_FAULTS)[number];

const SYNCHRONOUS_FULL = 2;
const inodeOf = (path: string): number | undefined => fs.statSync(path, { throwIfNoEntry: false })?.ino;
const systemError = (code: string): Error => Object.assign(new Error(`${code}: simulated disk fault`), { code });

/**
 * Simulates one member's disk by intercepting the writes, syncs and commits of the node's storage code. It can inject
 * faults, and it tracks what would survive a power cut. Only one instance can exist at a time, so close it after use.
 * A simulated node survives a failed sync, which would end a real process, so the signing gate alone must keep it safe.
 */
export class SimDisk {
  fault: DiskFault | undefined;
  /** Every line of the vote record that has ever been synced to disk, and would therefore have survived a power cut. */
  readonly syncedRecords = new Set<string>();
  /** The id of the last block that has been synced to disk, and would therefore survive a power cut. */
  syncedBlockId = 0;
  readonly #folder: string;
  readonly #recordPath: string;
  readonly #databasePath: string;
  readonly #real = {
    fdatasyncSync: fs.fdatasyncSync,
    fsyncSync: fs.fsyncSync,
    writeFileSync: fs.writeFileSync,
    writeSync: fs.writeSync,
  };
  /**
   * The synced content of each file, by inode. #recordInode is the inode that the vote record's name pointed to when
   * its directory was last synced.
   */
  readonly #contents = new Map<number | undefined, string>();
  #recordInode: number | undefined;
  /** Files whose sync has failed. As on Linux, a later sync succeeds without writing them, unless they are new files. */
  readonly #dropped = new Set<number | undefined>();
  #database: Database | undefined;
  #databaseImage: Buffer | undefined;

  constructor(memberFolder: string, dataDir: string) {
    this.#folder = memberFolder;
    this.#recordPath = join(memberFolder, MEMBER_VOTES);
    this.#databasePath = join(dataDir, DATABASE_FILE);
    this.#takeRecordAsSynced();
    this.#interceptFiles();
    this.#interceptCommits();
  }

  /**
   * Returns a function that resets the files to their currently synced state. Call that function after the node has
   * been killed.
   */
  cutPower(): () => void {
    const [record, image] = [this.#contents.get(this.#recordInode) ?? '', this.#databaseImage];
    const { syncedBlockId } = this;
    return () => {
      this.#real.writeFileSync(this.#recordPath, record);
      this.#takeRecordAsSynced();
      removeDatabaseFile(this.#databasePath);
      if (image !== undefined) this.#real.writeFileSync(this.#databasePath, image);
      [this.#databaseImage, this.syncedBlockId] = [image, syncedBlockId];
    };
  }

  close(): void {
    Object.assign(fs, this.#real);
    syncBuiltinESMExports();
    Reflect.deleteProperty(Connection.prototype, 'transaction');
  }

  #takeRecordAsSynced(): void {
    this.#recordInode = inodeOf(this.#recordPath);
    this.#contents.set(this.#recordInode, fs.readFileSync(this.#recordPath, 'utf8'));
  }

  #interceptFiles(): void {
    fs.writeFileSync = (path, data, options) => {
      const isFull = this.fault === 'record: no space' && String(path).startsWith(this.#recordPath);
      if (!isFull) {
        this.#real.writeFileSync(path, data, options);
        if (this.#dropped.size > 0) this.#dropped.delete(inodeOf(String(path)));
        return;
      }
      this.#real.writeFileSync(path, (data as Buffer).subarray(0, 100), { ...(options as object), flush: false });
      throw systemError('ENOSPC');
    };
    // Simulate a full disk even for writes that overwrite existing bytes. On a copy-on-write file system, those need
    // free space too.
    fs.writeSync = ((handle: number, data: Buffer, offset: number, length: number, position: number) => {
      const isFull = this.fault === 'record: no space' && fs.fstatSync(handle).ino === inodeOf(this.#recordPath);
      const written = this.#real.writeSync(handle, data, offset, isFull ? 100 : length, position);
      if (isFull) throw systemError('ENOSPC');
      return written;
    }) as typeof fs.writeSync;
    fs.fsyncSync = fs.fdatasyncSync = (handle) => {
      const { ino } = fs.fstatSync(handle);
      const record = [this.#recordPath, `${this.#recordPath}.new`].find((path) => inodeOf(path) === ino);
      if (record !== undefined && this.fault === 'record: sync fails') {
        this.#dropped.add(ino);
        throw systemError('EIO');
      }
      this.#real.fsyncSync(handle);
      if (record !== undefined && this.#dropped.has(ino)) return;
      if (record !== undefined) this.#contents.set(ino, fs.readFileSync(record, 'utf8'));
      else if (ino === inodeOf(this.#folder)) this.#recordInode = inodeOf(this.#recordPath);
      else if (ino === inodeOf(`${this.#databasePath}-wal`)) this.#takeDatabaseAsSynced();
      this.syncedRecords.add(this.#contents.get(this.#recordInode)?.split('\n').at(-2) ?? '');
    };
    syncBuiltinESMExports();
  }

  #interceptCommits(): void {
    const wrap = (database: Database, work: (...args: unknown[]) => unknown): unknown => {
      const transaction = (body: typeof work): Sqlite.Transaction => Sqlite.prototype.transaction.call(database, body);
      if (database.name !== this.#databasePath) return transaction(work);
      this.#database = database;
      const changes = database.prepare<[], number>('SELECT total_changes()').pluck();
      const failing = transaction((...args) => {
        const before = changes.get();
        const result = work(...args);
        if (this.fault !== 'database: no space' || changes.get() === before) return result;
        throw new Sqlite.SqliteError('simulated disk fault', 'SQLITE_FULL');
      });
      const immediate = (...args: unknown[]): unknown => {
        const before = changes.get();
        const result = failing.immediate(...args);
        const isCommitted = !database.inTransaction && changes.get() !== before;
        if (isCommitted && database.pragma('synchronous', { simple: true }) === SYNCHRONOUS_FULL) {
          this.#takeDatabaseAsSynced();
        }
        return result;
      };
      const deferred = (...args: unknown[]): unknown => failing.deferred(...args);
      return Object.assign((...args: unknown[]) => failing(...args), { immediate, deferred });
    };
    Connection.prototype.transaction = function (this: Database, work: (...args: unknown[]) => unknown) {
      return wrap(this, work);
    } as Database['transaction'];
  }

  #takeDatabaseAsSynced(): void {
    if (this.#database?.open !== true) return;
    this.#databaseImage = this.#database.serialize();
    this.syncedBlockId = this.#database.prepare<[], number>('SELECT max(id) FROM blocks').pluck().get() ?? 0;
  }
}
