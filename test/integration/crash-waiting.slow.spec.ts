import { describe, expect, it } from 'vitest';
import { memberFolder, writeMembers } from '../support/members.js';
import { entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

const FINAL = '/blocks?wait=final&timeoutMs=55000';

/** Leaves out the member's approval of its list. */
const isPosted = (data: string): boolean => data.startsWith('post:');

async function pendingOf(node: NodeProcess): Promise<string[]> {
  const { entries } = await node.get<{ entries: { data: string }[] }>('/mempool');
  return entries.map(({ data }) => data).filter(isPosted);
}

/** Returns once the entry is pending. The response is undefined if the node dies first. */
async function startWaiting(node: NodeProcess, data: string): Promise<{ readonly response: Promise<unknown> }> {
  const response = node.post(FINAL, { data }).catch(() => undefined);
  await waitFor(`${data} is pending`, async () => (await pendingOf(node)).includes(data));
  return { response };
}

async function crash(node: NodeProcess): Promise<void> {
  await node.kill('SIGKILL');
  await node.spawn().ready();
}

describe('a member that is killed between a waiting post and its block', () => {
  const processes = useNodeProcesses({ NETWORK_NAME: 'members', BLOCKCHAIN_AUTO_MINE: 'false' });

  it('keeps each entry that it has shown as pending, in order', async () => {
    const node = await processes.create('node', {
      MEMBERS_LIST: writeMembers(processes.path, ['alice']),
      MEMBERS_FOLDER: memberFolder(processes.path, 'alice'),
    });
    await node.spawn().ready();
    const kept = ['post: before', 'post: waits', 'post: after'];
    await node.submit('post: before');
    const waits = await startWaiting(node, 'post: waits');
    await node.submit('post: after');
    await crash(node);
    expect(await waits.response).toBeUndefined();
    expect(await pendingOf(node)).toEqual(kept);

    kept.push('post: waits longer', 'post: times out');
    await startWaiting(node, 'post: waits longer');
    expect(await node.post('/blocks?wait=final&timeoutMs=1', { data: 'post: times out' })).toMatchObject({
      status: 'pending',
    });
    await startWaiting(node, 'post: unanswered');
    await crash(node);
    const pending = [...kept, 'post: unanswered'];
    expect(await pendingOf(node)).toEqual(pending);

    const final = await startWaiting(node, 'post: final');
    await node.post('/mine', {});
    const { id } = (await final.response) as { id: string };
    await crash(node);
    expect(await node.get(`/transactions/${id}`)).toMatchObject({ final: true });
    expect(entriesOf(await node.chain()).filter(isPosted)).toEqual([...pending, 'post: final']);
    expect(await pendingOf(node)).toEqual([]);
  });
});
