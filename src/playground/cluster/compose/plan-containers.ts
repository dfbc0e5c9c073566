import { parseAddress } from '../../../node/base/config/address.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';
import type { KeptNode } from './keeper-channel.js';

/** docker-compose.yml numbers its nodes in the order of `lab.nodes`, and lists the bootstrap nodes in that order too. */
export function containerIdsOf({ config }: PlannedNode): string[] {
  return config.lab.nodes.map((_, i) => `node-${i + 1}`);
}

/**
 * Describes the containers' nodes as the lab reaches them. The rules come from a node, so that an overlay that changes
 * them need not know about the lab.
 * @param own the settings of the lab's container.
 * @throws ConfigError
 */
export function planContainers(own: PlannedNode, { rules, dataDir }: KeptNode): PlannedNode[] {
  return containerIdsOf(own).map((nodeId, i) => {
    const rest = new URL(own.config.lab.nodes[i]!);
    const peers = parseAddress(own.config.network.bootstrapNodes[i]!)!;
    return planNode(undefined, {
      ...own.env,
      ...rules,
      MINICHAIN_NODE_NODE_ID: nodeId,
      MINICHAIN_NODE_HTTP_HOST: rest.hostname,
      MINICHAIN_NODE_HTTP_PORT: rest.port,
      MINICHAIN_NODE_P2P_HOST: peers.host,
      MINICHAIN_NODE_P2P_PORT: String(peers.port),
      MINICHAIN_NODE_DATA_DIR: dataDir,
    });
  });
}
