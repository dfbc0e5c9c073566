// Writes a folder with all of its files or none, and never replaces a file.
import { randomUUID } from 'node:crypto';
import { lstatSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CliError, EXIT, type ExitCode } from '../exit.js';
import { printable } from '../output/format.js';
import { isFolder } from './files.js';
import { userFilesIn } from './system-files.js';

/**
 * Checks that `writeNewFolder` is likely to succeed, without leaving anything behind.
 * @throws CliError (usage)
 */
export function checkNewFolder(folder: string): void {
  withStaging(folder, EXIT.usage, () => undefined);
}

/**
 * @param folder must be absent or empty.
 * @throws CliError (failed)
 */
export function writeNewFolder(folder: string, files: ReadonlyMap<string, string>): void {
  withStaging(folder, EXIT.failed, (staging) => {
    for (const [name, text] of files) writeFileSync(join(staging, name), text, { flag: 'wx', flush: true });
    if (!isFolder(folder)) return renameSync(staging, folder);
    // An existing folder may be a mount point or the working directory. Neither can be replaced, so move the files into
    // it.
    for (const name of files.keys()) renameSync(join(staging, name), join(folder, name));
  });
}

/** Creates a temporary folder on the same file system as `folder`, and passes it to `use`. */
function withStaging(folder: string, exitCode: ExitCode, use: (staging: string) => void): void {
  const staging = join(isFolder(folder) ? folder : dirname(resolve(folder)), `.minichain-${randomUUID()}`);
  try {
    const exists = lstatSync(folder, { throwIfNoEntry: false }) !== undefined;
    if (isFolder(folder) ? userFilesIn(folder).length > 0 : exists) {
      throw new CliError(`${printable(folder)} exists and is not an empty folder: choose a new name`, exitCode);
    }
    mkdirSync(staging);
    try {
      use(staging);
    } finally {
      rmSync(staging, { recursive: true, force: true });
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const hint = code === 'ENOENT' ? 'create its parent folder first' : 'choose another location';
    throw new CliError(`cannot write the folder ${printable(folder)} (${code}): ${hint}`, exitCode);
  }
}
