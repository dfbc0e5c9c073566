import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { usablePath } from './usable-path.js';

/**
 * Creates a directory and any missing parents. Node's recursive mkdir is avoided, because it hangs on file systems that
 * allow no new directories, such as /proc.
 * @throws the error of mkdir, with the `path` that could not be created.
 */
export function makeDirectory(path: string, mode?: number): void {
  if (tryMakeDirectory(path, mode)) return;
  const parent = dirname(usablePath(path));
  if (!existsSync(parent)) makeDirectory(parent, mode);
  if (!tryMakeDirectory(path, mode)) mkdirSync(path, { mode });
}

/**
 * Returns true if the directory was created or already exists. Returns false if a parent was missing at the time of the
 * attempt. Another process may have created that parent since.
 */
function tryMakeDirectory(path: string, mode: number | undefined): boolean {
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return false;
    if (code !== 'EEXIST' || !statSync(path).isDirectory()) throw error;
  }
  return true;
}
