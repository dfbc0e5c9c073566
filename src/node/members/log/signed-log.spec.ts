import { expect, it, onTestFinished, vi } from 'vitest';
import { memberFolder, writeMembers } from '../../../../test/support/members.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { MembersService } from '../members.service.js';
import { LogService } from './log.service.js';

it('computes the root of a new checkpoint once to sign and store it', async () => {
  const directory = temporaryDirectory();
  const rest = await startRestApp({
    MINICHAIN_NETWORK_NAME: 'members',
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['alice']),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, 'alice'),
  });
  onTestFinished(() => rest.close());
  const { log } = rest.node.app.get(LogService).signedLog!;
  const mineAndStore = async (height: number): Promise<void> => {
    await rest.post('/mine');
    const isStored = (): boolean => log.height === height && log.store.signedFrom(log.size).length > 0;
    await waitFor(`the checkpoint of block ${height} is stored`, isStored);
  };
  // Members sign the log again when the list version changes, so let version 1 take effect first.
  await waitFor('the approval is posted', () => rest.node.mempool.size === 1);
  await mineAndStore(1);
  expect(rest.node.app.get(MembersService).membership?.version.number).toBe(1);

  const textAt = vi.spyOn(log, 'textAt');
  await mineAndStore(2);
  expect(textAt.mock.calls.filter(([size]) => size === log.size)).toHaveLength(1);
});
