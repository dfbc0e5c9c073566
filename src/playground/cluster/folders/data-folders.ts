// A cluster deletes only folders that it has created. Each has a record, which proves that, and a lock, which the system
// releases however the cluster ends. A folder with a record and a free lock has been abandoned.
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unwritable } from '../../../cli/kit/files/out-file.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { makeDirectory } from '../../../common/files/make-directory.js';
import { DATA_FILES } from '../../../node/base/storage/data-files.js';
import { tryLock, type FileLock } from '../../../node/base/storage/file-lock.js';

const RECORD_FILE = 'cluster.json';
const LOCK_FILE = 'cluster.lock';

export interface OwnFolder {
  readonly path: string;
  /** What the creator has recorded about the folder. */
  readonly record: unknown;
  /** Removes the record and the lock, so that no cluster will delete the folder. */
  disown(): void;
}

/**
 * Creates the folder `path`, or `path-2` and so on if that name is taken.
 * @throws CliError
 */
export function createFolder(path: string, record: unknown): OwnFolder {
  for (let n = 1; ; n++) {
    const candidate = n === 1 ? path : `${path}-${n}`;
    try {
      makeDirectory(dirname(path));
      if (lstatSync(candidate, { throwIfNoEntry: false }) !== undefined) continue;
      mkdirSync(candidate, { mode: 0o700 });
    } catch (error) {
      throw unwritable(candidate, error);
    }
    return ownFolder(candidate, record);
  }
}

/**
 * Marks an empty folder that this process has just created.
 * @throws CliError, and then the folder is gone.
 */
export function ownFolder(path: string, record: unknown): OwnFolder {
  let lock: FileLock | undefined;
  try {
    lock = tryLock(join(path, LOCK_FILE))!;
    writeFileSync(join(path, RECORD_FILE), `${JSON.stringify(record)}\n`, { flush: true });
    return locked(path, record, lock);
  } catch (error) {
    lock?.close();
    rmSync(path, { recursive: true, force: true });
    throw unwritable(path, error);
  }
}

/** Takes over the abandoned folders in `parent` whose names start with `prefix`. */
export function adoptFolders(parent: string, prefix: string): OwnFolder[] {
  // What cannot be read is not known to be a cluster's, and so is left alone.
  const names = ignoringErrors(() => readdirSync(parent)) ?? [];
  return names.flatMap((name) => (name.startsWith(prefix) && ignoringErrors(() => adopt(join(parent, name)))) || []);
}

/** Deletes a node's files, and then the folder. Returns false if the folder stays, because it has other files too. */
export function deleteNodeFolder(folder: OwnFolder): boolean {
  for (const name of DATA_FILES) rmSync(join(folder.path, name), { force: true });
  folder.disown();
  if (readdirSync(folder.path).length > 0) return false;
  rmdirSync(folder.path);
  return true;
}

function adopt(path: string): OwnFolder | undefined {
  const stats = lstatSync(path);
  const isOurs = stats.isDirectory() && stats.uid === (process.getuid?.() ?? stats.uid);
  if (!isOurs || !existsSync(join(path, LOCK_FILE))) return undefined;
  const record: unknown = JSON.parse(readFileSync(join(path, RECORD_FILE), 'utf8'));
  const lock = tryLock(join(path, LOCK_FILE));
  return lock && locked(path, record, lock);
}

function locked(path: string, record: unknown, lock: FileLock): OwnFolder {
  const disown = (): void => {
    rmSync(join(path, RECORD_FILE), { force: true });
    // Windows cannot delete an open file.
    lock.close();
    for (const name of [LOCK_FILE, `${LOCK_FILE}-journal`]) rmSync(join(path, name), { force: true });
  };
  return { path, record, disown };
}
