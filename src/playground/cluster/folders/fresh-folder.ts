import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { makeTemporaryDirectory } from '../../../cli/kit/files/out-file.js';
import { adoptFolders, ownFolder, type OwnFolder } from './data-folders.js';

const RECORD = 'The temporary chains of `minichain cluster --fresh`';

/** @throws CliError */
export function createFreshFolder(): OwnFolder {
  return ownFolder(makeTemporaryDirectory(), RECORD);
}

export function deleteFreshFolder(folder: OwnFolder): void {
  folder.disown();
  rmSync(folder.path, { recursive: true, force: true });
}

/** Deletes the temporary chains of clusters that were killed. A failure only causes a warning. */
export function deleteAbandonedFreshFolders(warn: (text: string) => void): void {
  for (const folder of adoptFolders(tmpdir(), 'minichain-').filter(({ record }) => record === RECORD)) {
    try {
      deleteFreshFolder(folder);
    } catch (error) {
      warn(`the temporary chain of an earlier cluster cannot be deleted: ${(error as Error).message}`);
    }
  }
}
