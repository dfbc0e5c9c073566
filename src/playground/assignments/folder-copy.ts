import { cpSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ignoringErrors } from '../../common/ignoring-errors.js';

export const MAX_BYTES = 200e6;
/** Each file counts as at least this many bytes towards MAX_BYTES, which limits a folder to 10,000 files. */
const FILE_BYTES = 20_000;
export const TOO_LARGE = 'its folder has more than 200 MB or 10,000 files';

/** @returns undefined on success, or a message that describes the problem and how to fix it. */
export function copyFolder(folder: string, to: string): string | undefined {
  try {
    if (isTooLarge(folder)) return `${TOO_LARGE}; remove what the program does not need`;
    cpSync(realpathSync(folder), to, { recursive: true });
    return undefined;
  } catch (error) {
    return `its folder cannot be copied (${(error as Error).message}); check its files and the space in TMPDIR`;
  }
}

export function isTooLarge(folder: string): boolean {
  return bytesLeft(folder, MAX_BYTES) < 0;
}

function bytesLeft(folder: string, budget: number): number {
  return (ignoringErrors(() => readdirSync(folder)) ?? []).reduce((left, name) => {
    const stats = left < 0 ? undefined : ignoringErrors(() => lstatSync(join(folder, name)));
    const rest = left - Math.max(FILE_BYTES, stats?.size ?? 0);
    return stats?.isDirectory() ? bytesLeft(join(folder, name), rest) : rest;
  }, budget);
}
