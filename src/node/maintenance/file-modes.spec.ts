import { chmodSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { easyParams as params, openChain } from '../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { backUp } from '../base/storage/backup/backup.js';
import { restore } from '../base/storage/backup/restore.js';
import { reindex } from './reindex.js';

it.skipIf(process.platform === 'win32')(
  'only the owner can read new data directories, databases and backups',
  async () => {
    const directory = temporaryDirectory();
    const at = (path: string): string => join(directory, path);
    const modes = (...paths: string[]): string[] => paths.map((path) => (statSync(at(path)).mode & 0o777).toString(8));
    const node = openChain({ dataDir: at('data') });
    onTestFinished(() => node.close());
    await backUp({ dataDir: at('data'), file: at('backup') });
    expect(modes('data', 'data/node.db', 'data/node.db-wal', 'backup')).toEqual(['700', '600', '600', '600']);

    chmodSync(at('backup'), 0o644);
    await restore({ file: at('backup'), dataDir: at('restored'), params });
    expect(modes('restored', 'restored/node.db')).toEqual(['700', '600']);

    // A reindex gives nobody new access, and takes none from a directory that its owner has opened.
    chmodSync(at('restored'), 0o750);
    await reindex({ dataDir: at('restored'), params });
    expect(modes('restored', 'restored/node.db')).toEqual(['750', '600']);
  },
);
