import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { tryLock } from '../../../node/base/storage/file-lock.js';
import { planNode } from '../plan/plan-cluster.js';
import { createAddedFolder, deleteAddedFolder, findAddedFolders, isFolderInUse } from './added-folders.js';

const configOf = (network: string) =>
  planNode(undefined, {
    MINICHAIN_NODE_NODE_ID: 'node-4',
    MINICHAIN_NODE_HTTP_PORT: '8094',
    MINICHAIN_NETWORK_NAME: network,
  }).config;

it('finds only the folders that a cluster has created for this chain', () => {
  const parent = temporaryDirectory();
  mkdirSync(join(parent, 'added-8094'));
  const path = createAddedFolder(parent, configOf('one'));
  createAddedFolder(parent, configOf('other'));
  expect(path).toBe(join(parent, 'added-8094-2'));
  expect(findAddedFolders([parent, join(parent, 'none')], configOf('one'))).toEqual([{ nodeId: 'node-4', path }]);
});

it("deletes a node's files, and no others", () => {
  const path = createAddedFolder(temporaryDirectory(), configOf('one'));
  for (const name of ['node.db', 'notes.txt']) writeFileSync(join(path, name), 'text');
  deleteAddedFolder(path);
  expect(readdirSync(path)).toEqual(['notes.txt']);
});

it('knows whether a node runs on a folder', async () => {
  const path = createAddedFolder(temporaryDirectory(), configOf('one'));
  const lock = tryLock(join(path, 'node.lock'))!;
  expect(await isFolderInUse(path)).toBe(true);
  lock.close();
  expect(await isFolderInUse(path)).toBe(false);
});
