import { closeSync, existsSync, fchmodSync, fchownSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { until } from '../../../client/http/until.js';
import { renameDurably } from '../../../common/files/sync-file.js';
import { readTokenLines, type TokenLine } from '../../../node/base/config/token-file.js';
import { keepOwner } from '../../../node/base/storage/keep-owner.js';
import { CliError, EXIT } from '../../kit/exit.js';
import { regularTarget, unwritable } from '../../kit/files/out-file.js';

const LOCK_WAIT_MS = 5_000;

/** @throws CliError */
export function loadTokenFile(path: string): TokenLine[] {
  const lines = readTokenLines(path);
  if (typeof lines === 'string') throw new CliError(`${path} ${lines}`, EXIT.usage);
  return lines;
}

/**
 * Creates or replaces the token file atomically. The new content goes to a lock file, as in git, so that a concurrent
 * command cannot bring back a removed token.
 * @throws CliError, in which case the file is unchanged.
 */
export async function editTokenFile(path: string, edit: (lines: readonly TokenLine[]) => TokenLine[]): Promise<void> {
  const target = regularTarget(path);
  const lock = `${target}.lock`;
  const handle = await until(() => tryLock(lock, path), { timeoutMs: LOCK_WAIT_MS });
  if (handle === false) {
    throw new CliError(`another command is editing ${path}; if none is running, delete ${lock}`, EXIT.failed);
  }
  try {
    try {
      const isNew = !existsSync(target);
      const lines = edit(isNew ? [] : loadTokenFile(path));
      writeFileSync(handle, lines.map(({ text }) => `${text}\n`).join(''));
      if (isNew) keepOwner(dirname(lock), [basename(lock)])();
      else copyAccess(target, handle);
    } finally {
      closeSync(handle);
    }
    renameDurably(lock, target);
  } catch (error) {
    rmSync(lock, { force: true });
    throw error instanceof CliError ? error : unwritable(path, error);
  }
}

function tryLock(lock: string, path: string): number | false {
  try {
    return openSync(lock, 'wx', 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw unwritable(path, error);
  }
}

/** A node that could not read the new file would keep accepting the old tokens, so a failure here is an error. */
function copyAccess(from: string, handle: number): void {
  if (process.platform === 'win32') return;
  const { uid, gid, mode } = statSync(from);
  fchownSync(handle, uid, gid);
  fchmodSync(handle, mode & 0o777);
}
