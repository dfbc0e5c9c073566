export const DATABASE_FILE = 'node.db';
export const LOCK_FILE = 'node.lock';
/** The node's private key. It is kept outside the database, so that backups do not contain it. */
export const NODE_KEY_FILE = 'node.key';
/**
 * The files that the node keeps in a data directory. SQLite creates the -journal, -wal and -shm files beside an open
 * database.
 */
export const DATA_FILES = [
  LOCK_FILE,
  `${LOCK_FILE}-journal`,
  NODE_KEY_FILE,
  DATABASE_FILE,
  `${DATABASE_FILE}-journal`,
  `${DATABASE_FILE}-wal`,
  `${DATABASE_FILE}-shm`,
] as const;
