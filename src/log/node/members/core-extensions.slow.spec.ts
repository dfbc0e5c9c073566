import { expect, it, onTestFinished } from 'vitest';
import { entry } from '../../../../test/support/chain-builders.js';
import { writeMembers } from '../../../../test/support/members.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { DATABASE } from '../../../node/base/common/injection-keys.js';
import type { Database } from '../../../node/base/storage/database.js';

it("with members, a mempool that is full of posts accepts a peer's entry, and does not write it at once", async () => {
  const rest = await startRestApp({
    MINICHAIN_NETWORK_NAME: 'extended',
    MINICHAIN_MEMBERS_LIST: writeMembers(temporaryDirectory(), ['alice']),
    MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '2',
  });
  onTestFinished(() => rest.close());
  const { app, mempool } = rest.node;
  await mempool.post([entry('one'), entry('two')]);
  await expect(mempool.submit('three')).rejects.toThrow('the mempool is full');

  expect(await mempool.acceptFromPeer([entry('theirs')], 'peer')).toMatchObject([{ result: 'accepted' }]);
  const rows = app.get<Database>(DATABASE).prepare('SELECT count(*) FROM mempool').pluck().get();
  expect([mempool.size, rows]).toEqual([3, 2]);
});
