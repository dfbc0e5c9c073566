import type { ClusterProcess } from '../support/cluster-process.js';

/** Undoes what an earlier test did in the lab, and waits until all nodes are connected. */
export async function resetLab(cluster: ClusterProcess): Promise<void> {
  await cluster.post(1, '/lab/reset');
  for (const n of [1, 2, 3]) await cluster.connected(n, 2);
}
