import { lstatSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeDirectory } from './make-directory.js';

const WRITABLE_BY_OTHERS = 0o022;

/**
 * Returns the user's folder `NAME-UID` in the temporary folder, and creates it if necessary. Returns undefined if that
 * fails, or if another user could put files into the folder.
 */
export function privateFolder(name: string): string | undefined {
  const uid = process.geteuid?.();
  const folder = join(tmpdir(), `${name}-${uid ?? 'user'}`);
  try {
    makeDirectory(folder, 0o700);
    const found = lstatSync(folder);
    // Windows has no user ids, and gives each user a temporary folder.
    const isOwn = uid === undefined || (found.uid === uid && (found.mode & WRITABLE_BY_OTHERS) === 0);
    return found.isDirectory() && isOwn ? folder : undefined;
  } catch {
    return undefined;
  }
}
