import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { easyParams, silentLog } from '../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { DATABASE_FILE } from './data-files.js';
import { openSpareDatabase } from './database.js';
import { restore } from './backup/restore.js';

it('a database is not installed while a part of it is in its WAL', async () => {
  const dataDir = temporaryDirectory();
  const build = async (spare: string): Promise<void> => {
    const database = openSpareDatabase(spare, silentLog);
    onTestFinished(() => void database.close());
  };
  await expect(restore({ file: 'mirror', dataDir, params: easyParams, build })).rejects.toThrow(
    /not written completely/,
  );
  expect(existsSync(join(dataDir, DATABASE_FILE))).toBe(false);
});
