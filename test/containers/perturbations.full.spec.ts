import { afterAll, afterEach, beforeAll, beforeEach, expect, inject, it } from 'vitest';
import { DockerCluster } from '../support/docker-cluster.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { PERTURBATIONS, PostStream } from '../support/docker-perturbations.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';

/** Length of a perturbation, as the number of entries that the other nodes accept during it. */
const ENTRIES = 30;

/**
 * The tests share one cluster, which mines and receives entries throughout. Each test starts from the state that the
 * previous one left.
 */
describeWithEngine('a cluster under load', () => {
  let cluster: DockerCluster;
  let stream: PostStream;

  beforeAll(async () => {
    cluster = await DockerCluster.create(inject('run'), { image: imageUnderTest() });
    await cluster.startAll(4);
  });
  afterAll(() => cluster.end());
  beforeEach(() => {
    stream = new PostStream(cluster);
  });
  // Stop posting even if the test failed, so that the next test is not affected.
  afterEach(() => stream.stop());

  it.each(PERTURBATIONS.map(({ name, play }, index) => ({ name, play, victim: `node-${(index % 4) + 1}` })))(
    'survives a perturbation of $victim: $name',
    async ({ play, victim }) => {
      const node = cluster.node(victim);
      await stream.more(ENTRIES);
      await play(cluster, [node], stream, ENTRIES);
      await node.ready();
      await stream.stop();
      await checkClusterInvariants(cluster);
    },
  );

  it('converges after a partition in which both halves mined', async () => {
    const [one, , three, four] = cluster.nodes;
    await cluster.cut(three!, four!);
    await cluster.meshed([three!, four!]);
    const forkPoint = Math.max(...(await Promise.all(cluster.nodes.map((node) => node.status()))).map((s) => s.height));
    for (const half of [cluster.nodes.slice(0, 2), cluster.nodes.slice(2)])
      await cluster.converged(half, forkPoint + 3);
    await stream.stop();
    const [here, there] = await Promise.all([one!.chain(), three!.chain()]);
    expect(here[forkPoint + 1]!.hash).not.toBe(there[forkPoint + 1]!.hash);
    await cluster.heal(three!, four!);
    await checkClusterInvariants(cluster);
    const together = await one!.chain();
    const winner = together[forkPoint + 1]!.hash;
    expect([here[forkPoint + 1]!.hash, there[forkPoint + 1]!.hash]).toContain(winner);
  });

  it('survives when all nodes are killed at the same time', async () => {
    await stream.more(ENTRIES);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await stream.stop();
    await Promise.all(cluster.nodes.map(async (node) => (await node.start()).ready()));
    await checkClusterInvariants(cluster);
  });

  it('reconnects to a node that returns with a new address while an unrelated node has its old one', async () => {
    const [one, ...others] = cluster.nodes;
    const before = await one!.addressOn(cluster.p2pNetwork);
    expect(await one!.stop()).toBe(0);
    // Docker assigns either the lowest free address or the next one. In both cases node-1 cannot get its old address
    // back.
    const unrelated = await cluster.add('stranger', { bootstrap: [], settings: { NETWORK_NAME: 'another' } });
    await one!.start();
    const after = await one!.addressOn(cluster.p2pNetwork);
    expect(after).not.toBe(before);
    await one!.ready();
    for (const node of others) {
      await waitFor(
        `${node.nodeId} has reconnected to node-1`,
        async () => (await node.peerIds()).includes('node-1'),
        60_000,
      );
    }
    await cluster.drop(unrelated);
    await stream.stop();
    await checkClusterInvariants(cluster);
  });
});
