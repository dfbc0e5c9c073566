import { expect, it } from 'vitest';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { MANUAL_MINING, describeWithEngine, newCluster } from './cluster.js';

describeWithEngine('the data in a volume', () => {
  it('outlives the containers, including the chain, pending entries and peers', async () => {
    const cluster = await newCluster({ settings: MANUAL_MINING });
    const nodes = await cluster.startAll();
    const [one, two] = nodes;
    for (let i = 1; i <= 3; i++) {
      await cluster.post(one!, `mined ${i}`);
      await one!.mine();
    }
    const height = await cluster.converged();
    await cluster.post(two!, 'waits');
    const before = await one!.status();
    await Promise.all(nodes.map((node) => node.remove()));
    await Promise.all(nodes.map(async (node) => (await node.create()).ready()));
    expect(await one!.status()).toMatchObject({ height, tip: before.tip, chainWork: before.chainWork });
    expect((await two!.status()).mempool.transactions).toBe(1);
    await checkClusterInvariants(cluster, { isMinedByHand: true });
  });
});
