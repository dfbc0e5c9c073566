import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { adoptFolders, createFolder, deleteNodeFolder } from './data-folders.js';

function temporaryDirectory(): string {
  const directory = removableDirectory();
  onTestFinished(() => directory.remove());
  return directory.path;
}

it('adopts only a folder that a cluster has created and no longer holds', () => {
  const parent = temporaryDirectory();
  mkdirSync(join(parent, 'added-1'));
  const held = createFolder(join(parent, 'added-1'), 'record');
  expect(held.path).toBe(join(parent, 'added-1-2'));
  // A copy has the files of the original, but not its lock.
  cpSync(held.path, join(parent, 'added-3'), { recursive: true, filter: (path) => !path.endsWith('-journal') });
  const adopted = adoptFolders(parent, 'added-');
  expect(adopted).toMatchObject([{ path: join(parent, 'added-3'), record: 'record' }]);
  for (const folder of [held, ...adopted]) deleteNodeFolder(folder);
  expect(readdirSync(parent)).toEqual(['added-1']);
});

it("deletes a node's files, and no others", () => {
  const folder = createFolder(join(temporaryDirectory(), 'added-1'), 'record');
  for (const name of ['node.db', 'notes.txt']) writeFileSync(join(folder.path, name), 'text');
  expect(deleteNodeFolder(folder)).toBe(false);
  expect(readdirSync(folder.path)).toEqual(['notes.txt']);
});
