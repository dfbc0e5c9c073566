import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { createFreshFolder, deleteAbandonedFreshFolders, deleteFreshFolder } from './fresh-folder.js';

it("deletes a killed cluster's temporary chains, but no running cluster's and no other folder", () => {
  const directory = removableDirectory();
  const { path } = directory;
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, path);
  const running = createFreshFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    deleteFreshFolder(running);
    directory.remove();
  });
  mkdirSync(join(path, 'minichain-other'));
  cpSync(running.path, join(path, 'minichain-killed'), {
    recursive: true,
    filter: (file) => !file.endsWith('-journal'),
  });
  deleteAbandonedFreshFolders(expect.unreachable);
  expect(new Set(readdirSync(path))).toEqual(new Set([basename(running.path), 'minichain-other']));
});
