import { existsSync } from 'node:fs';
import { nodeFilesIn, writeCerts } from '../../../cli/kit/certs/write-certs.js';
import { planNode, type PlannedNode } from './plan-cluster.js';

/**
 * Validity of the node certificates. A new certificate must not outlive the CA. This period is years shorter than the
 * CA's, so that nodes can still be added to a cluster years after it was created.
 */
const CLUSTER_DAYS = 1_825;

/**
 * Returns the nodes configured for mutual TLS. Their certificates are stored in `directory`, and are created if
 * missing.
 * @throws CliError, ConfigError
 */
export async function withTls(nodes: readonly PlannedNode[], directory: string): Promise<PlannedNode[]> {
  const files = nodes.map(({ config }) => nodeFilesIn(directory, config.node.nodeId));
  const nodeIds = files.filter(({ cert, key }) => !existsSync(cert) && !existsSync(key)).map(({ nodeId }) => nodeId);
  if (nodeIds.length > 0) await writeCerts({ directory, nodeIds, hosts: [], days: CLUSTER_DAYS, nowMs: Date.now() });
  return nodes.map(({ configPath, env }, index) => {
    const { ca, cert, key } = files[index]!;
    return planNode(configPath, {
      ...env,
      MINICHAIN_NETWORK_TLS_CA: ca,
      MINICHAIN_NETWORK_TLS_CERT: cert,
      MINICHAIN_NETWORK_TLS_KEY: key,
    });
  });
}
