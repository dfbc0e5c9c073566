import { join } from 'node:path';
import type { Logger } from '../base/common/logging/logger.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { hasDatabase } from '../base/storage/database-file.js';
import { openDatabase, type Database } from '../base/storage/database.js';

/** Like openDatabase, but returns undefined instead of creating a database. */
export function openExistingDatabase(dataDir: string, log: Logger): Database | undefined {
  return hasDatabase(join(dataDir, DATABASE_FILE)) ? openDatabase(dataDir, log) : undefined;
}
