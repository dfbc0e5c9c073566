// Writes a folder with all of its files or none, and never replaces a file.
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { usablePath } from '../../../common/files/usable-path.js';
import { CliError, EXIT, type ExitCode } from '../../../cli/kit/exit.js';
import { printable } from '../../../cli/kit/output/format.js';
import { withCleanUp } from '../../../cli/kit/files/clean-up.js';
import { isFolder, isPresent } from '../../../cli/kit/files/files.js';
import { userFilesIn } from '../../../cli/kit/files/system-files.js';

export type AddFile = (name: string, text: string) => void;

/**
 * Checks that `writeNewFolder` is likely to succeed, without leaving anything behind.
 * @throws CliError (usage)
 */
export function checkNewFolder(folder: string): Promise<void> {
  return withStaging(folder, EXIT.usage, () => Promise.resolve());
}

/**
 * @param folder must be absent or empty.
 * @throws CliError (failed), or the error of `fill`.
 */
export function writeNewFolder<T>(folder: string, fill: (add: AddFile) => T | Promise<T>): Promise<T> {
  return withStaging(folder, EXIT.failed, async (staging) => {
    const result = await fill((name, text) => writeFileSync(join(staging, name), text, { flag: 'wx', flush: true }));
    if (isFolder(folder)) moveFiles(staging, folder);
    else renameSync(staging, folder);
    return result;
  });
}

/** An existing folder may be a mount point or the working directory, and neither can be replaced. */
function moveFiles(staging: string, folder: string): void {
  const names = readdirSync(staging);
  if (names.some((name) => isPresent(join(folder, name)))) throw notEmpty(folder, EXIT.failed);
  for (const name of names) renameSync(join(staging, name), join(folder, name));
}

/** Creates a temporary folder on the same file system as `folder`, and passes it to `use`. */
async function withStaging<T>(folder: string, exitCode: ExitCode, use: (staging: string) => Promise<T>): Promise<T> {
  const staging = join(isFolder(folder) ? folder : dirname(usablePath(folder)), `.minichain-${randomUUID()}`);
  try {
    if (isFolder(folder) ? userFilesIn(folder).length > 0 : isPresent(folder)) throw notEmpty(folder, exitCode);
    mkdirSync(staging);
    return await withCleanUp(
      () => use(staging),
      () => rmSync(staging, { recursive: true, force: true }),
    );
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    const hint = code === 'ENOENT' ? 'create its parent folder first' : 'choose another location';
    throw new CliError(`cannot write the folder ${printable(folder)} (${code}): ${hint}`, exitCode);
  }
}

function notEmpty(folder: string, exitCode: ExitCode): CliError {
  return new CliError(`${printable(folder)} exists and is not an empty folder: choose a new name`, exitCode);
}
