import { expect, it } from 'vitest';
import { checkSlots } from './check-slots.js';
import { planCluster } from '../plan/plan-cluster.js';

it('refuses a star with more leaves than slots', () => {
  const env = { MINICHAIN_NETWORK_MAX_PEERS: '3' };
  const plans = (nodes: number) => planCluster({ nodes, configDir: undefined, dataDir: undefined, env });
  checkSlots('star', plans(4));
  checkSlots('ring', plans(5));
  expect(() => checkSlots('star', plans(5))).toThrow(/node-1 needs 4 peers, .* is 3: .*restart the cluster/);
});
