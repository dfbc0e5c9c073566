import { expect, it } from 'vitest';
import { planCluster } from './plan-cluster.js';
import { withOutbound } from './with-outbound.js';

function networksOf(nodes: number, env = {}) {
  const plans = planCluster({ nodes, configDir: undefined, dataDir: undefined, env });
  return withOutbound(plans, 2).map(({ config }) => config.network);
}

it('gives each node one bootstrap node, and no two nodes the same', () => {
  const networks = networksOf(12);
  expect(networks.map(({ maxOutbound }) => maxOutbound)).toEqual(Array(12).fill(2));
  expect(networks.map(({ bootstrapNodes }) => bootstrapNodes)).toEqual(
    [12, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11].map((n) => [`127.0.0.1:${9090 + n}`]),
  );
});

it('keeps bootstrap nodes outside the cluster, and accepts a single node', () => {
  const env = { MINICHAIN_NETWORK_BOOTSTRAP_NODES: 'localhost:9093,seed.example:9091' };
  expect(networksOf(3, env)[1]!.bootstrapNodes).toEqual(['127.0.0.1:9091', 'seed.example:9091']);
  expect(networksOf(1)).toMatchObject([{ maxOutbound: 2 }]);
});
