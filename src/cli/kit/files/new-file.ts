// Writes a file completely or not at all, and never replaces one.
import { randomUUID } from 'node:crypto';
import { constants, copyFileSync, linkSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { syncFile } from '../../../common/files/sync-file.js';
import { CliError, EXIT, type ExitCode } from '../exit.js';
import { withCleanUp } from './clean-up.js';
import { isPresent } from './files.js';
import { unwritable } from './out-file.js';

/** A full disk often still accepts an empty file. */
const PROBE_BYTES = 16_384;

type Fill<T> = (append: (bytes: Uint8Array) => void) => T | Promise<T>;

/**
 * Checks that `writeNewFile` is likely to succeed, without leaving anything behind.
 * @throws CliError (usage)
 */
export function checkNewFile(path: string): Promise<void> {
  return withStaging(
    path,
    (append) => append(new Uint8Array(PROBE_BYTES)),
    EXIT.usage,
    () => undefined,
  );
}

/** @throws CliError (failed), or the error of `fill`. */
export function writeNewFile<T>(path: string, fill: Fill<T>, mode?: number): Promise<T> {
  const publish = (staging: string): void => {
    syncFile(staging);
    try {
      linkSync(staging, path);
    } catch {
      // FAT and some network drives have no hard links.
      copyFileSync(staging, path, constants.COPYFILE_EXCL);
    }
    syncFile(path);
  };
  return withStaging(path, fill, EXIT.failed, publish, mode);
}

async function withStaging<T>(
  path: string,
  fill: Fill<T>,
  exitCode: ExitCode,
  use: (staging: string) => void,
  mode = 0o666,
): Promise<T> {
  const staging = join(dirname(path), `.minichain-${randomUUID()}`);
  const writing = (step: () => void): void => {
    try {
      step();
    } catch (error) {
      throw new CliError(`${unwritable(path, error).message}; choose another name or location`, exitCode);
    }
  };
  writing(() => {
    if (isPresent(path)) throw new Error('it already exists');
  });
  return withCleanUp(
    async () => {
      writing(() => writeFileSync(staging, '', { flag: 'wx', mode }));
      const result = await fill((bytes) => writing(() => writeFileSync(staging, bytes, { flag: 'a' })));
      writing(() => use(staging));
      return result;
    },
    () => writing(() => rmSync(staging, { force: true })),
  );
}
