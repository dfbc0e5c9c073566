import { beforeAll, describe, expect, it } from 'vitest';
import { converged, entriesOf, type NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

/** Each test continues the previous test's chain. */
describe('nodes that mine on demand', () => {
  const { create } = useSharedProcesses({ BLOCKCHAIN_AUTO_MINE: 'false', BLOCKCHAIN_DIFFICULTY: '2' });
  let one: NodeProcess;
  let two: NodeProcess;
  beforeAll(async () => {
    [one, two] = [await create('node-1'), await create('node-2')];
    await one.spawn().ready();
  });

  it('give a late joiner the chain and the pending entries, which wait for POST /mine', async () => {
    await one.submit('Block 1');
    await one.post('/mine', { blocks: 300 });
    const id = await one.submit('still pending');
    await two.spawn([one]).ready();
    expect(entriesOf(await converged([one, two], ({ length }) => length === 301))).toEqual(['Block 1']);
    await waitFor('the pending entry is at node 2', async () => {
      const { entries } = await two.get<{ entries: { data: string }[] }>('/mempool');
      return entries.some(({ data }) => data === 'still pending');
    });
    expect(await one.get(`/transactions/${id}`)).toMatchObject({ status: 'pending' });
    expect((await one.chain()).length).toBe(301);
    await two.post('/mine', {});
    const chain = await converged([one, two], ({ length }) => length === 302);
    expect(entriesOf(chain)).toEqual(['Block 1', 'still pending']);
    expect(await one.get('/mempool')).toMatchObject({ transactions: 0 });
  });

  it('refuse a data directory in use, in one clear line', async () => {
    const sameDirectory = (await create('node-4', { NODE_DATA_DIR: one.dataDir })).spawn();
    expect(await waitFor('the node exits', () => sameDirectory.exit ?? undefined)).toBe(1);
    expect(sameDirectory.output).toContain(one.dataDir);
    expect(sameDirectory.output).not.toMatch(/^\s+at /m);
  });

  it('exit with code 0 on a clean stop, and have the same chain after a restart', async () => {
    await two.kill('SIGTERM');
    const before = await one.chain();
    expect(await one.kill('SIGTERM')).toBe(0);
    await one.spawn().ready();
    expect(await one.chain()).toEqual(before);
  });
});
