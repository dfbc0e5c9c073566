import { afterAll, beforeAll, inject, it } from 'vitest';
import { DockerCluster } from '../support/docker-cluster.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { PostStream } from '../support/docker-perturbations.js';
import { DockerPrometheus } from '../support/docker-prometheus.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';
import { firing } from './firing-alerts.js';

const TIMEOUT_MS = 60_000;

describeWithEngine("Prometheus, with the project's configuration", () => {
  let cluster: DockerCluster;
  let prometheus: DockerPrometheus;

  beforeAll(async () => {
    cluster = await DockerCluster.create(inject('run'), { image: imageUnderTest() });
    [prometheus] = await Promise.all([DockerPrometheus.start(cluster), cluster.startAll()]);
    await waitFor('all nodes are scraped', async () => (await prometheus.up()).length === 3, TIMEOUT_MS);
  });
  afterAll(async () => {
    await cluster.end();
    prometheus.remove();
  });

  it('alerts on a node without peers and on differing tips, until the partition heals', async () => {
    const isolated = cluster.node('node-3');
    const stream = new PostStream(cluster);
    await cluster.cut(isolated);
    await waitFor(
      'MinichainNoPeers fires',
      async () => String(await firing(prometheus, 'MinichainNoPeers', 'node')) === 'node-3',
      TIMEOUT_MS,
    );
    await waitFor(
      'MinichainTipsDisagree fires',
      async () => (await firing(prometheus, 'MinichainTipsDisagree', 'job')).length === 1,
      TIMEOUT_MS,
    );
    await stream.stop();
    await cluster.heal(isolated);
    await checkClusterInvariants(cluster);
    const names = new Set(['MinichainNoPeers', 'MinichainTipsDisagree']);
    const areResolved = async (): Promise<boolean> =>
      !(await prometheus.alerts()).some(({ labels }) => names.has(labels['alertname']!));
    await waitFor('both alerts are resolved', areResolved, TIMEOUT_MS);
  });
});
