import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { mineOn, openChain, silentLog } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import * as syncFile from '../../../../common/files/sync-file.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { ConfigError } from '../../../../node/base/config/node-config.js';
import type { Durability } from '../../../../node/base/storage/transact.js';
import { RecordKeeper } from './record-keeper.js';
import { openSaveCounter } from './save-counter.store.js';
import { VoteFile } from './vote-file.js';

const READ_ONLY = Object.assign(new Error('EROFS: read-only file system'), { code: 'EROFS' });

/** Loads a record that was saved twice, and that can be neither replaced nor overwritten. */
function load(databaseSaves: number, overwriteError: Error): RecordKeeper {
  const node = openChain();
  onTestFinished(() => node.close());
  const { chain, database } = node;
  const genesis = chain.genesis.hash;
  const final = { round: 0, hash: genesis, votes: [] };
  const record = { genesis, lists: [['acme']], own: [], certified: final, final, forgotten: 0, saves: 2 };
  const file = new VoteFile(join(temporaryDirectory(), 'votes.json'));
  file.save(record);
  const counter = openSaveCounter(database);
  counter.save(databaseSaves);
  // File permissions do not stop root, so the failures are injected.
  vi.spyOn(syncFile, 'replacePrivateFile').mockThrow(READ_ONLY);
  vi.spyOn(syncFile, 'rewriteInPlace').mockThrow(overwriteError);
  onTestFinished(() => void vi.restoreAllMocks());
  return new RecordKeeper({ chain, counter, file, log: silentLog }, record);
}

it('syncs the database only if a block may not be on disk yet', () => {
  const node = openChain();
  onTestFinished(() => node.close());
  const { chain, database } = node;
  const counter = openSaveCounter(database);
  const sync = vi.spyOn(counter, 'syncDatabase');
  const keeper = new RecordKeeper({ chain, counter, file: undefined, log: silentLog }, undefined);
  const syncsAfter = (parent: BlockNode, durability: Durability): number => {
    chain.accept(chain.validator.verify(mineOn(parent, [`entry ${chain.blocks.lastId}`])), { durability });
    keeper.syncBlocks();
    keeper.syncBlocks();
    return sync.mock.calls.length;
  };
  expect(syncsAfter(chain.tip, 'now')).toBe(0);
  expect(syncsAfter(chain.tip, 'soon')).toBe(1);
  expect(syncsAfter(chain.genesis, 'soon')).toBe(2);
});

it('loads a read-only record whose last save is known to be complete', () => {
  expect(load(2, READ_ONLY).record?.saves).toBe(2);
});

it('says what to do about a read-only record whose last save may not be on disk', () => {
  expect(() => load(1, READ_ONLY)).toThrow(
    expect.objectContaining({
      name: ConfigError.name,
      message: expect.stringMatching(/votes\.json cannot be written \(EROFS.*make the file and its folder writable/),
    }),
  );
});

it('does not report a failed sync as a problem of the configuration', () => {
  expect(() => load(1, new syncFile.SyncFailedError('votes.json', new Error('EIO')))).toThrow(syncFile.SyncFailedError);
});
