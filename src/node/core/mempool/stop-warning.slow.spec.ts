import { expect, it } from 'vitest';
import { writeMembers } from '../../../../test/support/members.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';

/** Returns what the mempool logs when a node stops with these entries. With members, only the first fits the window. */
async function loggedAtStop(hasMembers: boolean, entries: readonly string[]): Promise<unknown[]> {
  const members = hasMembers && { MINICHAIN_MEMBERS_LIST: writeMembers(temporaryDirectory(), ['alice']) };
  const rest = await startRestApp({ MINICHAIN_NETWORK_NAME: 'stopping', ...members });
  try {
    if (hasMembers) rest.node.mempool.order.useWindow(() => 1);
    for (const data of entries) await rest.post('/blocks', { data });
  } finally {
    await rest.close();
  }
  return rest.logged.filter(({ module }) => module === 'mempool');
}

it('a node that stops with a backlog warns how many entries it has, and what to do', async () => {
  const msg = expect.stringMatching(/only copy of 3 pending entries \(2 in the backlog\).*docs\/backup\.md/);
  expect(await loggedAtStop(true, ['a', 'b', 'c'])).toMatchObject([{ level: 40, acknowledged: 3, backlog: 2, msg }]);
});

it('a node without pending entries, or without members, stops silently', async () => {
  expect(await loggedAtStop(true, [])).toEqual([]);
  expect(await loggedAtStop(false, ['a'])).toEqual([]);
});
