import { neighboursIn, type ShapeName } from '../../../client/lab/lab-shapes.js';
import { ClusterRefusal } from '../cluster-refusal.js';
import type { PlannedNode } from '../plan/plan-cluster.js';

/** @throws ClusterRefusal if the shape gives a node more links than it has slots. */
export function checkSlots(name: ShapeName, nodes: readonly PlannedNode[]): void {
  const nodeIds = nodes.map(({ config }) => config.node.nodeId);
  for (const { node, network } of nodes.map(({ config }) => config)) {
    const links = neighboursIn(name, nodeIds, node.nodeId)?.length ?? 0;
    if (links <= network.maxPeers) continue;
    const problem = `in a ${name} of ${nodes.length}, ${node.nodeId} needs ${links} peers, but its network.max_peers is ${network.maxPeers}`;
    const advice = 'choose another shape, or raise that setting and restart the cluster';
    throw new ClusterRefusal('too-few-slots', `${problem}: ${advice}`);
  }
}
