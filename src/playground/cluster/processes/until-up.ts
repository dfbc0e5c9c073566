import { until } from '../../../client/http/until.js';
import type { Cluster } from '../cluster.js';
import { ClusterRefusal, clusterStopping } from '../cluster-refusal.js';
import { ownClient } from '../own-client.js';

/** How long to wait for a node to start. A node that takes longer is assumed to be loading a long chain. */
const START_MS = 60_000;
const PROBE_MS = 1_000;

/**
 * Starts a node, and resolves when it responds.
 * @throws ClusterRefusal, or CliError if a port is taken.
 */
export async function startNode(cluster: Cluster, nodeId: string): Promise<void> {
  await cluster.act('start', nodeId);
  await untilStarted(cluster, nodeId);
}

/** @throws ClusterRefusal unless the node, whose process has just been started, comes to respond. */
export async function untilStarted(cluster: Cluster, nodeId: string): Promise<void> {
  const problem = await whyNotUp(cluster, [nodeId]);
  if (cluster.isStopping) throw clusterStopping();
  if (problem !== undefined) throw new ClusterRefusal('start-failed', problem);
  if (await isUp(cluster, nodeId)) return;
  const advice = "the cluster's log shows what it is doing";
  throw new ClusterRefusal('start-failed', `${nodeId} has been started, but does not respond yet: ${advice}`);
}

/**
 * Resumes or starts a node, unless it is running.
 * @throws ClusterRefusal, or CliError if a port is taken.
 */
export async function reviveNode(cluster: Cluster, nodeId: string): Promise<void> {
  const state = cluster.stateOf(nodeId);
  if (state === 'paused') await cluster.act('resume', nodeId);
  if (state === 'ended') await startNode(cluster, nodeId);
}

/** Waits until all the nodes respond or are paused. If a node exits instead, resolves with the reason. */
export async function whyNotUp(cluster: Cluster, nodeIds: readonly string[]): Promise<string | undefined> {
  let problem: string | undefined;
  const isDecided = async (nodeId: string): Promise<boolean> => {
    if (problem !== undefined || cluster.isStopping) return true;
    const state = cluster.stateOf(nodeId);
    if (state === 'ended') problem = `${nodeId} has ended ${cluster.whyEnded(nodeId)}`;
    return state === 'ended' || state === 'paused' || isUp(cluster, nodeId, PROBE_MS);
  };
  await Promise.all(nodeIds.map((nodeId) => until(() => isDecided(nodeId), { timeoutMs: START_MS })));
  return problem;
}

/** Waits until each of the nodes responds, is paused or has ended. */
export async function untilUpOrDown(cluster: Cluster, nodeIds: readonly string[]): Promise<void> {
  await Promise.all(nodeIds.map((nodeId) => whyNotUp(cluster, [nodeId])));
}

async function isUp(cluster: Cluster, nodeId: string, timeoutMs = 5 * PROBE_MS): Promise<boolean> {
  const node = cluster.running.find(({ config }) => config.node.nodeId === nodeId);
  if (node === undefined) return false;
  return ownClient(node.config)
    .ask('GET /health/live', {}, { timeoutMs })
    .then(
      () => true,
      () => false,
    );
}
