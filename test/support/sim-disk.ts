import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { MEMBER_VOTES } from '../../src/node/base/log/member-files.js';
import { SimDatabaseDisk, inodeOf } from './sim-database-disk.js';

export const DISK_FAULTS = ['record: no space', 'record: sync fails', 'database: no space'] as const;
export type DiskFault = (typeof DISK_FAULTS)[number];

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
  readonly #folder: string;
  readonly #recordPath: string;
  readonly #database: SimDatabaseDisk;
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

  constructor(memberFolder: string, dataDir: string) {
    this.#folder = memberFolder;
    this.#recordPath = join(memberFolder, MEMBER_VOTES);
    this.#takeRecordAsSynced();
    this.#interceptFiles();
    this.#database = new SimDatabaseDisk(dataDir, () => this.fault === 'database: no space');
  }

  get syncedBlockId(): number {
    return this.#database.syncedBlockId;
  }

  /**
   * Returns a function that resets the files to their currently synced state. Call that function after the node has
   * been killed.
   */
  cutPower(): () => void {
    const record = this.#contents.get(this.#recordInode) ?? '';
    const resetDatabase = this.#database.cutPower();
    return () => {
      this.#real.writeFileSync(this.#recordPath, record);
      this.#takeRecordAsSynced();
      resetDatabase();
    };
  }

  close(): void {
    this.#database.close();
    Object.assign(fs, this.#real);
    syncBuiltinESMExports();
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
      this.syncedRecords.add(this.#contents.get(this.#recordInode)?.split('\n').at(-2) ?? '');
    };
    syncBuiltinESMExports();
  }
}
