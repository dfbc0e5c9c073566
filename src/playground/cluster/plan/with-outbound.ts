import { isLoopback, parseAddress } from '../../../node/base/config/address.js';
import { dialAddressOf } from '../../../node/base/config/local-url.js';
import { planNode, type PlannedNode } from './plan-cluster.js';

/**
 * Limits the sessions that each node opens. Bootstrap nodes are exempt from that limit, and would become hubs if all
 * nodes had the same ones. Each node therefore gets only the previous one, and the first gets the last. A tree would
 * not do, because a node first learns of its bootstrap node's peers, which would favour those near the root.
 * @throws ConfigError
 */
export function withOutbound(nodes: readonly PlannedNode[], maxOutbound: number): PlannedNode[] {
  const isInCluster = (address: string): boolean => {
    const { host, port } = parseAddress(address)!;
    return nodes.some(
      ({ config }) => address === dialAddressOf(config) || (isLoopback(host) && port === config.node.p2pPort),
    );
  };
  return nodes.map(({ configPath, env, config }, i) => {
    const introducer = nodes.length > 1 ? nodes.at(i - 1) : undefined;
    const outside = config.network.bootstrapNodes.filter((address) => !isInCluster(address));
    return planNode(configPath, {
      ...env,
      MINICHAIN_NETWORK_MAX_OUTBOUND: String(maxOutbound),
      ...(introducer && {
        MINICHAIN_NETWORK_BOOTSTRAP_NODES: [dialAddressOf(introducer.config), ...outside].join(','),
      }),
    });
  });
}
