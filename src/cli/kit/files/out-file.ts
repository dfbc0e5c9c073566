import { randomBytes } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  lstatSync,
  mkdtempSync,
  openSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { makeDirectory } from '../../../common/files/make-directory.js';
import { renameDurably, syncEntry } from '../../../common/files/sync-file.js';
import { usablePath } from '../../../common/files/usable-path.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';
import { withCleanUp } from './clean-up.js';

const MAX_LINKS = 40;
const STANDARD_OUTPUT = 1;
const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'this user may not write there',
  EEXIST: 'a file with that name already exists',
  EISDIR: 'it is a directory: give the name of a file in it',
  ELOOP: 'its symbolic links form a loop',
  ENAMETOOLONG: 'its name is too long: choose a shorter one',
  ENOENT: 'there is no such directory',
  ENOSPC: 'no space is left there',
  ENOTDIR: 'a part of its path is not a directory',
  EROFS: 'that is a read-only file system',
  SQLITE_FULL: 'no space is left there',
};
/**
 * Matches the paths of file descriptors that are already open. Writes to these paths append, because the descriptor may
 * already have received output.
 */
const OPEN_DESCRIPTOR = /^\/(dev\/(stdout|stderr|fd\/\d+)|proc\/(self|\d+)\/fd\/\d+)$/;

/**
 * Writes a file atomically and durably, following symbolic links. Pipes and devices are written to directly.
 * @throws CliError, in which case an existing file is unchanged.
 */
export function writeOut(path: string, content: string | Uint8Array): void {
  const output = openOut(path);
  try {
    output.write(content);
    output.commit();
  } finally {
    output.close();
  }
}

/**
 * Like `writeOut`, for content that is too long to hold in memory.
 * @throws CliError, or the error of `parts`. An existing file is then unchanged.
 */
export async function writeOutParts(path: string, parts: AsyncIterable<Uint8Array>): Promise<void> {
  const output = openOut(path);
  const write = async (): Promise<void> => {
    for await (const part of parts) output.write(part);
    output.commit();
  };
  const close = (): void => output.close();
  await (output.isTemporary ? withCleanUp(write, close) : write().finally(close));
}

/** Reports whether a failed write to this path leaves no trace. A pipe or a device keeps what it has received. */
export function isWrittenAtomically(path: string): boolean {
  return writing(path, () => isReplaced(targetOf(path)));
}

interface Output {
  /** Whether the content goes to a temporary file, which `commit` renames. */
  readonly isTemporary: boolean;
  write(content: string | Uint8Array): void;
  commit(): void;
  /** Removes the temporary file, unless it has been committed. */
  close(): void;
}

function openOut(path: string): Output {
  const target = writing(path, () => targetOf(path));
  const { partial, file } = writing(path, () => {
    if (isReplaced(target)) return openBeside(target);
    if (path === '-' && process.platform === 'win32') return { partial: undefined, file: STANDARD_OUTPUT };
    return { partial: undefined, file: openSync(target, OPEN_DESCRIPTOR.test(target) ? 'a' : 'w') };
  });
  let isOpen = file !== STANDARD_OUTPUT;
  return {
    isTemporary: partial !== undefined,
    write: (content) => writing(path, () => writeFileSync(file, content)),
    commit() {
      if (partial !== undefined) writing(path, () => renameDurably(partial, target));
    },
    close() {
      if (partial !== undefined) writing(path, () => rmSync(partial, { force: true }));
      if (isOpen) writing(path, () => closeSync(file));
      isOpen = false;
    },
  };
}

/** @throws CliError about `path` if `step` throws. */
function writing<T>(path: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw unwritable(path, error);
  }
}

/**
 * Checks that `writeOut` can write to this path. Call it before publishing anything that the file will refer to.
 * @throws CliError
 */
export function checkOut(path: string): void {
  if (isWrittenAtomically(path)) openOut(path).close();
}

/**
 * Resolves symbolic links for output that must be a regular file.
 * @throws CliError for a pipe or a device.
 */
export function regularTarget(path: string): string {
  try {
    const target = targetOf(path);
    if (isReplaced(target)) return target;
  } catch (error) {
    throw unwritable(path, error);
  }
  throw new CliError(`${printable(path)} is a pipe or a device: name a file`, EXIT.usage);
}

/** Opens a temporary file that will replace `target`, with the same owner and permissions. */
function openBeside(target: string): { partial: string; file: number } {
  // The temporary name does not include the target's name, which may already have the maximum length.
  const partial = join(dirname(target), `.minichain-${process.pid}-${randomBytes(4).toString('hex')}`);
  const before = lstatSync(target, { throwIfNoEntry: false });
  // Respect a read-only file, even though the directory's permissions would allow replacing it.
  if (before !== undefined) accessSync(target, constants.W_OK);
  const file = openSync(partial, 'wx');
  if (before !== undefined) {
    fchmodSync(file, before.mode & 0o777);
    if (process.geteuid?.() === 0) fchownSync(file, before.uid, before.gid);
  }
  return { partial, file };
}

function isReplaced(target: string): boolean {
  if (OPEN_DESCRIPTOR.test(target)) return false;
  const before = lstatSync(target, { throwIfNoEntry: false });
  if (before?.isDirectory()) throw Object.assign(new Error('it is a directory'), { code: 'EISDIR' });
  return before === undefined || before.isFile();
}

/** Follows symbolic links to the final path, which need not exist. "-" means standard output. */
function targetOf(path: string): string {
  if (path === '-') return '/dev/stdout';
  let at = usablePath(path);
  for (let links = 0; links < MAX_LINKS; links++) {
    if (OPEN_DESCRIPTOR.test(at) || lstatSync(at, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return at;
    at = resolve(realpathSync(dirname(at)), readlinkSync(at));
  }
  throw Object.assign(new Error('too many links'), { code: 'ELOOP' });
}

/** @throws CliError */
export function makeOutDirectory(path: string, mode?: number): void {
  try {
    makeDirectory(path, mode);
  } catch (error) {
    throw unwritable(path, error);
  }
}

/**
 * Creates a temporary directory, which the caller must delete.
 * @throws CliError
 */
export function makeTemporaryDirectory(): string {
  try {
    return mkdtempSync(join(tmpdir(), 'minichain-'));
  } catch (error) {
    throw new CliError(
      `${unwritable(tmpdir(), error).message}: set TMPDIR to a directory for temporary files`,
      EXIT.failed,
    );
  }
}

export function unwritable(path: string, error: unknown): CliError {
  const { code = (error as Error).message } = error as NodeJS.ErrnoException;
  return new CliError(`cannot write ${printable(path)}: ${REASONS[code] ?? code}`, EXIT.failed);
}

/** Deletes a file, so that not even a power cut brings it back. */
export function removeDurably(path: string): void {
  rmSync(path, { force: true });
  syncEntry(path);
}
