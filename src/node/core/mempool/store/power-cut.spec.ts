import { copyFileSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { mineOn, openChain, type TestChain } from '../../../../../test/support/chain-builders.js';
import { postAll } from '../../../../../test/support/post-all.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { encodeDataTransaction } from '../../../../consensus/data-transaction.js';
import { DATABASE_FILE } from '../../../base/storage/data-files.js';
import { syncOpenFile } from '../../../../common/files/sync-file.js';

vi.mock('../../../../common/files/sync-file.js', { spy: true });

const LOG = `${DATABASE_FILE}-wal`;
const choices = { timestampMs: 1_780_000_000_000, salt: Buffer.alloc(16, 7) };
const clock = new VirtualClock();

/**
 * Opens a copy of the data directory as a power cut would leave it, with the WAL truncated to its last synced length.
 */
function afterPowerCut(dataDir: string, syncedBytes: number): TestChain {
  const left = temporaryDirectory();
  for (const name of [DATABASE_FILE, LOG]) copyFileSync(join(dataDir, name), join(left, name));
  truncateSync(join(left, LOG), syncedBytes);
  return openChain({ clock, dataDir: left });
}

it.each([
  ['by itself', ({ mempool }: TestChain) => mempool.submit('theirs', choices)],
  ['in a list', ({ mempool }: TestChain) => postAll(mempool, ['ours', 'theirs'], choices)],
  [
    'together with a duplicate of an earlier post',
    ({ mempool }: TestChain) => Promise.all([mempool.submit('ours', choices), mempool.submit('theirs', choices)]),
  ],
])("an entry from a peer's block that is then posted here %s survives a power cut", async (_how, post) => {
  const dataDir = temporaryDirectory();
  const node = openChain({ clock, dataDir });
  await clock.during('it is stored', node.mempool.submit('ours', choices));
  const synced = statSync(join(dataDir, LOG)).size;
  const theirs = encodeDataTransaction('theirs', choices.timestampMs, choices.salt);
  node.chain.accept(node.chain.validator.verify(mineOn(node.chain.genesis, [theirs])), { durability: 'soon' });
  const written = statSync(join(dataDir, LOG)).size;
  const lost = afterPowerCut(dataDir, synced);
  expect([lost.chain.entries.find(theirs.id) !== undefined, lost.mempool.size]).toEqual([false, 1]);
  lost.close();

  vi.clearAllMocks();
  await clock.during('the post is acknowledged', Promise.resolve(post(node)));
  // SQLite syncs a commit that writes something. If the commit writes nothing, the node must sync the WAL itself.
  const isSynced = vi.mocked(syncOpenFile).mock.calls.length > 0 || statSync(join(dataDir, LOG)).size > written;
  const left = afterPowerCut(dataDir, isSynced ? statSync(join(dataDir, LOG)).size : synced);
  expect(left.chain.entries.find(theirs.id)).toBeDefined();
  left.close();
  node.close();
});
