// Writes a file completely or not at all, and never replaces one.
import { randomUUID } from 'node:crypto';
import { constants, copyFileSync, linkSync, lstatSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { syncFile } from '../../common/sync-file.js';
import { CliError, EXIT, type ExitCode } from '../exit.js';
import { unwritable } from './out-file.js';

/** A full disk often still accepts an empty file. */
const PROBE_BYTES = 16_384;

/**
 * Checks that `writeNewFile` is likely to succeed, without leaving anything behind.
 * @throws CliError (usage)
 */
export function checkNewFile(path: string): void {
  withStaging(path, new Uint8Array(PROBE_BYTES), EXIT.usage, () => undefined);
}

/** @throws CliError (failed) */
export function writeNewFile(path: string, content: Uint8Array): void {
  withStaging(path, content, EXIT.failed, (staging) => {
    try {
      linkSync(staging, path);
    } catch {
      // FAT and some network drives have no hard links.
      copyFileSync(staging, path, constants.COPYFILE_EXCL);
    }
    syncFile(path);
  });
}

function withStaging(path: string, content: Uint8Array, exitCode: ExitCode, use: (staging: string) => void): void {
  const staging = join(dirname(path), `.minichain-${randomUUID()}`);
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) throw new Error('it already exists');
    try {
      writeFileSync(staging, content, { flag: 'wx', flush: true });
      use(staging);
    } finally {
      rmSync(staging, { force: true });
    }
  } catch (error) {
    throw new CliError(`${unwritable(path, error).message}; choose another name or location`, exitCode);
  }
}
