// Replaces cluster/folders/data-folders.ts and node/maintenance/open-existing.ts. The tab has one cluster, and none of
// its files outlasts it.
import { join } from 'node:path';
import { DATABASE_FILE } from '../../../node/base/storage/data-files.js';
import { adoptDatabase } from '../../../node/base/storage/database.js';
import type * as existing from '../../../node/maintenance/open-existing.js';
import type * as original from '../../cluster/folders/data-folders.js';
import { KeptDatabase } from './child-node.js';
import { existsSync, rmSync } from './fs.js';

export const createFolder: typeof original.createFolder = (path, record) => {
  let free = path;
  for (let n = 2; existsSync(free); n++) free = `${path}-${n}`;
  return { path: free, record, disown: () => undefined };
};

export const adoptFolders: typeof original.adoptFolders = () => [];

export const deleteNodeFolder: typeof original.deleteNodeFolder = ({ path }) => {
  rmSync(path);
  return true;
};

export const openExistingDatabase: typeof existing.openExistingDatabase = (dataDir, log) => {
  const file = join(dataDir, DATABASE_FILE);
  return existsSync(file) ? adoptDatabase(new KeptDatabase(file), log) : undefined;
};
