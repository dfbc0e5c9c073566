import { join } from 'node:path';
import { NodeProcess, type Settings } from './node-process.js';
import { removableDirectory } from './removable-directory.js';

/** A generous timeout, meant only to end a run that is stuck. */
const LIMIT_MS = 120_000;

/** Creates, starts, connects and stops node processes whose files are in one directory. It does not need Vitest. */
export class NodeProcesses {
  readonly #nodes: NodeProcess[] = [];
  #temporary: ReturnType<typeof removableDirectory> | undefined;

  /**
   * @param common settings for all nodes.
   * @param directory by default a temporary one, which stop() removes.
   */
  constructor(
    private readonly common: Settings = {},
    private readonly directory?: string,
  ) {}

  get path(): string {
    return this.directory ?? (this.#temporary ??= removableDirectory()).path;
  }

  dataDirOf(nodeId: string): string {
    return join(this.path, nodeId);
  }

  memberFolderOf(nodeId: string): string {
    return join(this.path, 'keys', nodeId);
  }

  /** Creates a node without starting it. See NodeProcess.create() for the parameters. Tests may destructure this. */
  readonly create = async (
    nodeId: string,
    settings: Settings = {},
    prefix: readonly string[] = [],
    launcher?: string,
  ): Promise<NodeProcess> => {
    const all = { ...this.common, ...settings };
    const node = await NodeProcess.create(nodeId, this.dataDirOf(nodeId), all, prefix, launcher);
    this.#nodes.push(node);
    return node;
  };

  /** Creates a node that votes with the test key of its name. `list` is the path of its members.txt. */
  async createMember(
    nodeId: string,
    list: string,
    settings?: Settings,
    prefix?: readonly string[],
  ): Promise<NodeProcess> {
    // members.ts loads much of the node's code, which would slow down every test that has no members.
    const { memberFolder } = await import('./members.js');
    const folder = memberFolder(join(this.path, 'keys'), nodeId);
    return this.create(nodeId, { MEMBERS_LIST: list, MEMBERS_FOLDER: folder, ...settings }, prefix);
  }

  /**
   * Starts the nodes at the same time, and waits until each is ready and connected to its bootstrap nodes.
   * @param peersOf returns a node's bootstrap nodes, which are by default the rest of `nodes`.
   */
  async start(
    nodes: readonly NodeProcess[],
    peersOf = (node: NodeProcess): readonly NodeProcess[] => nodes.filter((other) => other !== node),
  ): Promise<void> {
    for (const node of nodes) node.spawn(peersOf(node).map(advertisedBy));
    await Promise.all(nodes.map((node) => node.ready(LIMIT_MS)));
    for (const node of nodes) if (peersOf(node).length > 0) await node.connectedTo(...peersOf(node));
  }

  /** Kills the running nodes. New nodes can be created afterwards. */
  async stop(): Promise<void> {
    const running = this.#nodes.splice(0).filter(({ pid, exit }) => pid !== undefined && exit === null);
    const temporary = this.#temporary;
    this.#temporary = undefined;
    await Promise.all(running.map((node) => node.kill('SIGKILL', LIMIT_MS)));
    temporary?.remove();
  }
}

/** A node behind a proxy advertises the proxy's address. */
function advertisedBy({ settings, p2pAddress }: NodeProcess): { p2pAddress: string } {
  return { p2pAddress: settings['NODE_ADVERTISED_ADDRESS'] ?? p2pAddress };
}
