import { beforeAll, describe, expect, it } from 'vitest';
import { converged, entriesOf, type NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

/** Uses real processes, real files, and gRPC and HTTP on loopback. Each test continues the previous test's chain. */
describe('three nodes that mine automatically', () => {
  const { create } = useSharedProcesses({ BLOCKCHAIN_AUTO_MINE: 'true', BLOCKCHAIN_DIFFICULTY: '4' });
  let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  beforeAll(async () => {
    nodes = [await create('node-1'), await create('node-2'), await create('node-3')];
    const [one, two, three] = nodes;
    await one.spawn().ready();
    await Promise.all([two.spawn([one]).ready(), three.spawn([one]).ready()]);
  });

  it('find each other through one bootstrap node, and relay an entry to all', async () => {
    const [one, two, three] = nodes;
    await Promise.all([one.connectedTo(two, three), two.connectedTo(one, three), three.connectedTo(one, two)]);
    await two.says('Connected to peer node-3');
    const id = await one.submit('Test from Node 1');
    await converged(nodes, (chain) => entriesOf(chain).includes('Test from Node 1'));
    const confirmed = await waitFor('the entry is confirmed at node 3', async () => {
      const transaction = await three.get<{ status: string; data: string }>(`/transactions/${id}`);
      return transaction.status === 'confirmed' && transaction;
    });
    expect(confirmed).toMatchObject({ data: 'Test from Node 1', block: { index: 1 } });
  });

  it('converge on one chain that contains each competing entry once', async () => {
    await Promise.all(nodes.map((node, index) => node.submit(`Tx${index + 1}`)));
    const raceEntries = (data: readonly string[]): string[] => data.filter((text) => text.startsWith('Tx')).toSorted();
    const chain = await converged(nodes, (one) => raceEntries(entriesOf(one)).length >= 3);
    expect(raceEntries(entriesOf(chain))).toEqual(['Tx1', 'Tx2', 'Tx3']);
  });

  it('converge again after one of them was killed', async () => {
    const [one, two] = nodes;
    await two.kill('SIGKILL');
    await one.submit('while node 2 was away');
    await two.spawn([one]).ready();
    await converged(nodes, (chain) => entriesOf(chain).includes('while node 2 was away'));
  });
});
