// Test files run concurrently, so each file starts its own nodes, once, in `beforeAll`. Use startThreeNodes for three
// nodes and NodeProcess.create for one. Use ClusterProcess.startTemporary if the lab must stop or start nodes, or give
// them a new chain.
import type { NodeProcess, Settings } from '../support/node-process.js';
import { NodeProcesses } from '../support/process-network.js';

export interface ThreeNodesOptions {
  /** Additional settings for all nodes. */
  readonly all?: Settings;
  /** Additional settings for the first node only. */
  readonly first?: Settings;
  /**
   * Numbers of the nodes that have the lab enabled. Their pages follow all three nodes, while the other pages follow
   * only their own node.
   */
  readonly labs?: readonly number[];
}

/** Three connected nodes, each of which accepts requests from the pages of the others. */
export interface ThreeNodes {
  readonly nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  stop(): Promise<void>;
}

/**
 * Starts three nodes as independent processes, without a cluster supervisor. By default they mine only on request, so
 * that a slow machine causes no forks.
 */
export async function startThreeNodes({
  all = {},
  first = {},
  labs = [],
}: ThreeNodesOptions = {}): Promise<ThreeNodes> {
  const processes = new NodeProcesses({ BLOCKCHAIN_DIFFICULTY: '2', BLOCKCHAIN_AUTO_MINE: 'false' });
  const create = (n: number): Promise<NodeProcess> =>
    processes.create(`node-${n}`, {
      ...(labs.includes(n) ? { LAB_ENABLED: 'true' } : { HTTP_CORS_ORIGINS: '*' }),
      ...all,
      ...(n === 1 && first),
    });
  const nodes = [await create(1), await create(2), await create(3)] as const;
  // LAB_NODES is set afterwards, because the URLs are known only once the nodes have been created.
  for (const node of nodes.filter((_, index) => labs.includes(index + 1))) {
    node.settings = { ...node.settings, LAB_NODES: nodes.map(({ url }) => url).join(',') };
  }
  try {
    await processes.start(nodes);
  } catch (error) {
    await processes.stop();
    throw error;
  }
  return { nodes, stop: () => processes.stop() };
}
