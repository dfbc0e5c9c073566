import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { DockerCluster } from '../support/docker-cluster.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { waitFor } from '../support/wait.js';
import { MANUAL_MINING, describeWithEngine, imageUnderTest, newCluster } from './cluster.js';

describeWithEngine('three nodes in containers', () => {
  let cluster: DockerCluster;
  beforeAll(async () => {
    cluster = await DockerCluster.create(inject('run'), { image: imageUnderTest(), settings: MANUAL_MINING });
  });
  afterAll(() => cluster.end());

  it('find each other by name, and relay an entry and its block to all nodes', async () => {
    const [one, two, three] = await cluster.startAll();
    const id = await cluster.post(one!, 'Test from node 1');
    for (const node of [two!, three!]) {
      await waitFor(
        `${node.nodeId} has received the entry`,
        async () => (await node.status()).mempool.transactions === 1,
      );
    }
    await three!.mine();
    await checkClusterInvariants(cluster, { isMinedByHand: true });
    const found = await two!.get<{ status: string; data: string; block: { index: number } }>(`/transactions/${id}`);
    expect(found).toMatchObject({ status: 'confirmed', data: 'Test from node 1', block: { index: 1 } });
  });

  it('give the chain, the pending entries and all peers to a late node that knows only one name', async () => {
    const [one, two] = cluster.nodes;
    const { height } = await one!.status();
    for (let i = 1; i <= 5; i++) {
      await cluster.post(one!, `Block ${i}`);
      await one!.mine();
    }
    await one!.mine(300);
    await cluster.converged();
    await cluster.post(two!, 'still pending');
    const late = await cluster.add('node-4', { bootstrap: ['node-1'] });
    await cluster.meshed();
    expect(await cluster.converged()).toBe(height + 305);
    await waitFor('the late node has the pending entry', async () => (await late.status()).mempool.transactions === 1);
    await checkClusterInvariants(cluster, { isMinedByHand: true });
  });
});

describeWithEngine('nodes in containers', () => {
  it('all connect when they know only one name with many addresses, as with a headless service', async () => {
    const cluster = await newCluster({ settings: MANUAL_MINING });
    const ids = ['node-1', 'node-2', 'node-3', 'node-4'];
    await Promise.all(ids.map((id) => cluster.add(id, { bootstrap: 'seed' })));
    await cluster.post(cluster.node('node-4'), 'through the headless service');
    await checkClusterInvariants(cluster, { isMinedByHand: true });
    // Confirm that the invariant check would detect a lost entry.
    cluster.acknowledged.set('0'.repeat(64), 'never posted');
    await expect(checkClusterInvariants(cluster, { isMinedByHand: true })).rejects.toThrow('"never posted"');
  });
});
