import { existsSync } from 'node:fs';
import type { Logger } from '../common/logging/logger.js';
import { renameDurably } from '../../../common/files/sync-file.js';
import { Connection, createDatabaseFile, hasContent, hasDatabase, removeDatabaseFile } from './database-file.js';
import { DatabaseDamagedError, ONLY_COPY } from './storage-errors.js';

/**
 * Creates the database file on a first start, but refuses to start at height 0 if a database was lost. The cases are
 * distinguished as follows:
 * - If the database file is empty and there is no node key, a first start was killed. The key is created only after the
 *   first commit, so nothing was lost.
 * - If the database file is empty and there is a node key, the database counts as lost. This holds even if an operator
 *   supplied the key before the first start. This program cannot have left the file empty, because it gives a new
 *   database its final name only after writing the first page. (Earlier versions could, if they were killed in their
 *   first milliseconds.)
 * - If the database file is missing, this is a first start, or the operator wants to fetch the chain again.
 * @param key the path of the node key.
 * @throws DatabaseDamagedError
 */
export function beginDatabase(file: string, key: string, log: Logger): void {
  if (hasDatabase(file)) return;
  const isMissing = !existsSync(file);
  const state = isMissing ? 'it is missing' : 'it is empty';
  const again = `and the node will fetch the chain from its peers again. ${ONLY_COPY}`;
  if (hasContent(`${file}-wal`)) {
    const remedy = `put the file back, or restore a backup; or move ${file}-wal${isMissing ? '' : ' and the empty file'} away, ${again}`;
    throw new DatabaseDamagedError(file, `${state}, but its write-ahead log ${file}-wal exists`, { remedy });
  }
  if (existsSync(`${file}.restore`)) {
    const remedy = `run \`minichain restore\` again, or delete ${file}.restore, ${again}`;
    throw new DatabaseDamagedError(file, `${state}, since a restore did not finish`, { remedy });
  }
  if (!isMissing) {
    if (!existsSync(key)) return;
    const remedy = `restore a backup with \`minichain restore\`, or delete the empty file, ${again}`;
    throw new DatabaseDamagedError(file, `${state}, but ${key} shows that this node has run before`, { remedy });
  }
  if (existsSync(key)) {
    log.warn(
      { file },
      `There is a key but no database ${file}: this node begins at height 0 and fetches the chain from its peers. ${ONLY_COPY}`,
    );
  }
  create(file);
}

/** Atomically creates a database with a single page, which records that it uses WAL mode. */
function create(file: string): void {
  const spare = `${file}.new`;
  removeDatabaseFile(spare);
  createDatabaseFile(spare);
  const database = new Connection(spare);
  try {
    database.pragma('journal_mode = wal');
  } finally {
    database.close();
  }
  renameDurably(spare, file);
}
