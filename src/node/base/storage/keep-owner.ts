import { existsSync, lchownSync, lstatSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DATA_FILES } from './data-files.js';

/**
 * Keeps files accessible to the node's user when root runs a command on the node's data. Call this before creating any
 * files, and call the returned function afterwards. That function changes the owner of `files` and of any directories
 * created for them. The new owner is the owner of the nearest directory that already existed.
 */
export function keepOwner(dataDir: string, files: readonly string[] = DATA_FILES): () => void {
  const directory = resolve(dataDir);
  const missing: string[] = [];
  let nearest = directory;
  for (; !existsSync(nearest); nearest = dirname(nearest)) missing.push(nearest);
  const { uid, gid } = statSync(nearest);
  return () => {
    if (process.getuid?.() !== 0 || uid === 0) return;
    for (const path of [...missing, ...files.map((name) => join(directory, name))]) {
      // Never follow a symbolic link, because the directory's owner may have planted it.
      if (lstatSync(path, { throwIfNoEntry: false })?.uid !== 0) continue;
      try {
        lchownSync(path, uid, gid);
      } catch {
        // In a container, root may not be allowed to change a file's owner. The node then reports the ownership problem
        // when it starts.
      }
    }
  };
}
