// The folder for the chains of `cluster --fresh`. It has a record, which proves that a cluster has created it, and a lock,
// which the system releases however the cluster ends. A folder with a record and a free lock has been abandoned.
import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeTemporaryDirectory, unwritable } from '../../../cli/kit/files/out-file.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { tryLock, type FileLock } from '../../../node/base/storage/file-lock.js';
import { LOCK_FILES, RECORD_FILE } from './added-folders.js';

const RECORD = `${JSON.stringify('The temporary chains of `minichain cluster --fresh`')}\n`;
const [LOCK_FILE] = LOCK_FILES;

export interface FreshFolder {
  readonly path: string;
  readonly lock: FileLock;
}

/** @throws CliError, and then the folder is gone. */
export function createFreshFolder(): FreshFolder {
  const path = makeTemporaryDirectory();
  let lock: FileLock | undefined;
  try {
    lock = tryLock(join(path, LOCK_FILE))!;
    writeFileSync(join(path, RECORD_FILE), RECORD, { flush: true });
    return { path, lock };
  } catch (error) {
    lock?.close();
    rmSync(path, { recursive: true, force: true });
    throw unwritable(path, error);
  }
}

/** Removes the record and the lock, so that no cluster will delete the folder. */
export function keepFreshFolder({ path, lock }: FreshFolder): void {
  rmSync(join(path, RECORD_FILE), { force: true });
  // Windows cannot delete an open file.
  lock.close();
  for (const name of LOCK_FILES) rmSync(join(path, name), { force: true });
}

export function deleteFreshFolder(folder: FreshFolder): void {
  keepFreshFolder(folder);
  rmSync(folder.path, { recursive: true, force: true });
}

/** Deletes the temporary chains of clusters that were killed. A failure only causes a warning. */
export function deleteAbandonedFreshFolders(warn: (text: string) => void): void {
  // What cannot be read is not known to be a cluster's, and so is left alone.
  for (const name of ignoringErrors(() => readdirSync(tmpdir())) ?? []) {
    const folder = name.startsWith('minichain-') ? ignoringErrors(() => adopt(join(tmpdir(), name))) : undefined;
    try {
      if (folder !== undefined) deleteFreshFolder(folder);
    } catch (error) {
      warn(`the temporary chain of an earlier cluster cannot be deleted: ${(error as Error).message}`);
    }
  }
}

function adopt(path: string): FreshFolder | undefined {
  const stats = lstatSync(path);
  const isOurs = stats.isDirectory() && stats.uid === (process.getuid?.() ?? stats.uid);
  if (!isOurs || !existsSync(join(path, LOCK_FILE))) return undefined;
  if (readFileSync(join(path, RECORD_FILE), 'utf8') !== RECORD) return undefined;
  const lock = tryLock(join(path, LOCK_FILE));
  return lock && { path, lock };
}
