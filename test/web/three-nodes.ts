// Test files run concurrently, so each file starts its own nodes, once, in `beforeAll`. Use startThreeNodes for three
// nodes and NodeProcess.create for one. Use ClusterProcess.startTemporary if the lab must stop or start nodes, or give
// them a new chain.
import { join } from 'node:path';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';

/** Startup timeout. It is generous because other tests may be loading the machine. */
const START_MS = 90_000;

export interface ThreeNodesOptions {
  /** Additional settings for all nodes, in the format of NodeProcess.create. */
  readonly all?: Readonly<Record<string, string>>;
  /** Additional settings for the first node only. */
  readonly first?: Readonly<Record<string, string>>;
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
  const directory = removableDirectory();
  const settings = [1, 2, 3].map((n): Record<string, string> => ({
    BLOCKCHAIN_DIFFICULTY: '2',
    BLOCKCHAIN_AUTO_MINE: 'false',
    ...(labs.includes(n) ? { LAB_ENABLED: 'true' } : { HTTP_CORS_ORIGINS: '*' }),
    ...all,
    ...(n === 1 ? first : {}),
  }));
  const create = (n: number): Promise<NodeProcess> =>
    NodeProcess.create(`node-${n}`, join(directory.path, String(n)), settings[n - 1]);
  const [one, two, three] = [await create(1), await create(2), await create(3)];
  // LAB_NODES is set afterwards, because the URLs are known only once the nodes have been created.
  for (const n of labs) settings[n - 1]!['LAB_NODES'] = [one, two, three].map(({ url }) => url).join(',');
  one.spawn([two, three]);
  two.spawn([one, three]);
  three.spawn([one, two]);
  const nodes = [one, two, three] as const;
  const stop = async (): Promise<void> => {
    await Promise.all(nodes.filter(({ exit }) => exit === null).map((node) => node.kill('SIGKILL')));
    directory.remove();
  };
  try {
    await Promise.all(nodes.map((node) => node.ready(START_MS)));
    await one.connectedTo(two, three);
    await two.connectedTo(three);
  } catch (error) {
    await stop();
    throw error;
  }
  return { nodes, stop };
}
