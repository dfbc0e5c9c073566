import * as fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { prepareFiles } from './database.js';
import { DataDirUnusableError, prepareDataDir } from './data-dir.js';

/** A hook that runs before each existsSync() call. */
const before = vi.hoisted(() => ({ check: (_path: fs.PathLike): void => undefined }));
/** Paths that the mock treats as being on a read-only mount. */
const readOnly = vi.hoisted(() => new Set<fs.PathLike>());

vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  return {
    ...real,
    accessSync: (path: fs.PathLike, mode = 0): void => {
      if (readOnly.has(path) && (mode & real.constants.W_OK) !== 0) {
        throw Object.assign(new Error('read-only file system'), { code: 'EROFS' });
      }
      real.accessSync(path, mode);
    },
    existsSync: (path: fs.PathLike): boolean => {
      before.check(path);
      return real.existsSync(path);
    },
  };
});

describe('prepareDataDir', () => {
  it('tolerates another node creating a shared parent directory at the same time', () => {
    const parent = join(temporaryDirectory(), 'a', 'b');
    before.check = (path) => {
      if (path === parent) fs.mkdirSync(parent, { recursive: true });
    };
    prepareDataDir(join(parent, 'node-1'), []);
    expect(fs.statSync(join(parent, 'node-1')).isDirectory()).toBe(true);
  });

  it('accepts a key that is a mounted secret, that is, a link to a file on a read-only file system', () => {
    before.check = () => undefined;
    const dataDir = temporaryDirectory();
    const key = join(dataDir, 'node.key');
    fs.mkdirSync(join(dataDir, '..data'));
    fs.writeFileSync(join(dataDir, '..data', 'node.key'), 'a key', { mode: 0o440 });
    fs.symlinkSync('..data/node.key', key);
    readOnly.add(key);
    prepareFiles(dataDir);
    expect(() => prepareDataDir(dataDir, ['node.key'])).toThrow(/node\.key is on a read-only file system: mount it/);
  });

  it('fails if the directory cannot be created', () => {
    before.check = () => undefined;
    expect(() => prepareDataDir('/proc/nope/node-1', [])).toThrow(DataDirUnusableError);
  });
});
