import { tryListening } from '../../../cli/kit/open/check-ports.js';
import { MAX } from '../../../client/lab/lab-limits.js';
import { neighboursIn } from '../../../client/lab/lab-shapes.js';
import { taskQueue } from '../../../common/task-queue.js';
import { dialAddressOf, urlOf } from '../../../node/base/config/local-url.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { AddedNode } from '../../lab/in-node/cluster-port.js';
import type { LabBook } from '../../lab/state/lab-book.js';
import type { AddedData } from '../folders/added-data.js';
import type { ChainChange } from '../chains/chain-change.js';
import { checkSlots } from './check-slots.js';
import type { Cluster } from '../cluster.js';
import { chainChanging, ClusterRefusal, clusterStopping } from '../cluster-refusal.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';

/** How far above the first node's ports to look for free ones. */
const MAX_PORT_OFFSET = 200;
const MAX_PORT = 65_535;

type Chain = Pick<ChainChange, 'isChanging' | 'directory'>;
type Ports = Pick<NodeConfig['node'], 'httpPort' | 'p2pPort'>;

/**
 * Adds nodes to a running cluster. Each is a copy of the first node with its own id, ports and data, and knows the
 * address of one other node. The nodes last until the chain changes or the cluster ends.
 */
export class AddedNodes {
  readonly #cluster: Cluster;
  readonly #chain: Chain;
  readonly #book: LabBook;
  readonly #data: AddedData;
  /** Additions run one after another, so that two cannot choose the same ports. */
  readonly #additions = taskQueue();

  constructor(cluster: Cluster, chain: Chain, book: LabBook, data: AddedData) {
    this.#cluster = cluster;
    this.#chain = chain;
    this.#book = book;
    this.#data = data;
  }

  get canAdd(): boolean {
    return obstacleOf(this.#cluster.currentPlans[0]!.config) === undefined;
  }

  /**
   * Starts `count` nodes, or none.
   * @param via the node whose address they get. By default each gets that of the last running node before it, so
   * that no node becomes a hub (see `withOutbound`).
   * @throws ClusterRefusal, CliError, ConfigError
   */
  add(count: number, via: string | undefined): Promise<AddedNode[]> {
    return this.#additions.run(() => this.#add(count, via));
  }

  async #add(count: number, viaId: string | undefined): Promise<AddedNode[]> {
    const cluster = this.#cluster;
    this.#check(count, viaId);
    const allPorts = await freePorts(cluster, count);
    // The cluster may have changed during the search.
    this.#check(count, viaId);
    const newcomers: { plan: PlannedNode; via: string }[] = [];
    for (const ports of allPorts) {
      const planned = newcomers.map(({ plan }) => plan);
      const running = [...cluster.running, ...planned];
      const via = running.find((node) => idOf(node) === viaId) ?? running.at(-1)!;
      const others = [...cluster.currentPlans, ...planned];
      const plan = this.#plan(others, ports, via);
      // `--via` can name the neighbour of the first newcomer only, because the others may line up behind that one.
      const neighbour = this.#neighbourOf(plan, others, running, planned.length === 0 ? viaId : undefined);
      newcomers.push({ plan, via: neighbour ?? idOf(via) });
    }
    const plans = await Promise.all(newcomers.map(({ plan }) => this.#withFolder(plan)));
    this.#check(count, viaId);
    for (const { plan, via } of newcomers) this.#book.place(idOf(plan), via);
    for (const plan of plans) cluster.add(plan);
    return newcomers.map(({ plan, via }) => ({ nodeId: idOf(plan), url: urlOf(plan.config), via }));
  }

  /**
   * Gives the node a new data folder beside that of the first node.
   * @throws CliError
   */
  async #withFolder(node: PlannedNode): Promise<PlannedNode> {
    const { plans, currentPlans } = this.#cluster;
    const { dataDir } = plans[0]!.config.node;
    if (dataDir === ':memory:') return node;
    const path = await this.#data.create({
      node,
      parent: this.#cluster.directory,
      lasting: currentPlans.slice(0, plans.length),
      labChain: this.#chain.directory,
    });
    return planNode(node.configPath, { ...node.env, MINICHAIN_NODE_DATA_DIR: path });
  }

  /**
   * Returns the running node next to which the shape puts a newcomer, or undefined in a free network. The newcomer's
   * bootstrap node is of use only once the shape has ended.
   * @throws ClusterRefusal
   */
  #neighbourOf(
    newcomer: PlannedNode,
    others: readonly PlannedNode[],
    running: readonly PlannedNode[],
    viaId: string | undefined,
  ): string | undefined {
    const { name } = this.#book.shape;
    const all = [...others, newcomer];
    const neighbours = neighboursIn(name, all.map(idOf), idOf(newcomer));
    if (neighbours === undefined) return undefined;
    checkSlots(name, all);
    const place = `in a ${name}, a new node joins through ${neighbours.join(' or ')}`;
    if (viaId !== undefined && !neighbours.includes(viaId)) {
      throw new ClusterRefusal('cannot-add', `${place}, not ${viaId}: name no node, or choose the shape free`);
    }
    const neighbour = viaId ?? neighbours.find((nodeId) => running.map(idOf).includes(nodeId));
    if (neighbour !== undefined) return neighbour;
    throw new ClusterRefusal('not-running', `${place}, which must be running: run it again, or choose the shape free`);
  }

  /** @throws ClusterRefusal */
  #check(count: number, viaId: string | undefined): void {
    if (this.#cluster.isStopping) throw clusterStopping();
    if (this.#chain.isChanging) throw chainChanging();
    const plans = this.#cluster.currentPlans;
    const obstacle = obstacleOf(plans[0]!.config);
    if (obstacle !== undefined) {
      const advice = 'end the cluster, and start it with more nodes (--nodes)';
      throw new ClusterRefusal('cannot-add', `a cluster with ${obstacle} cannot add nodes: ${advice}`);
    }
    if (plans.length + count > MAX.nodes) {
      const room = plans.length < MAX.nodes ? `: add at most ${MAX.nodes - plans.length}` : '';
      throw new ClusterRefusal(
        'cannot-add',
        `nodes can be added up to ${MAX.nodes}, and the cluster has ${plans.length}${room}`,
      );
    }
    const state = viaId === undefined ? 'running' : this.#cluster.stateOf(viaId);
    if (state === 'running') return;
    const advice = `${state === 'paused' ? 'resume' : 'start'} it, or name another node`;
    throw new ClusterRefusal(
      'not-running',
      `${viaId} is not running, so a new node could not join through it: ${advice}`,
    );
  }

  /**
   * Plans a node that has no data folder yet.
   * @throws ConfigError
   */
  #plan(others: readonly PlannedNode[], ports: Ports, via: PlannedNode): PlannedNode {
    const { configPath, env, config } = others[0]!;
    const hosts = this.#cluster.addedHosts;
    const url = urlOf({ ...config, node: { ...config.node, ...hosts, ...ports } });
    return planNode(configPath, {
      ...env,
      MINICHAIN_NODE_NODE_ID: freeId(others),
      MINICHAIN_NODE_HTTP_HOST: hosts.httpHost,
      MINICHAIN_NODE_P2P_HOST: hosts.p2pHost,
      MINICHAIN_NODE_HTTP_PORT: String(ports.httpPort),
      MINICHAIN_NODE_P2P_PORT: String(ports.p2pPort),
      MINICHAIN_NODE_DATA_DIR: ':memory:',
      MINICHAIN_NETWORK_BOOTSTRAP_NODES: dialAddressOf(via.config),
      MINICHAIN_LAB_NODES: [...config.lab.nodes, url].join(','),
    });
  }
}

function idOf({ config }: PlannedNode): string {
  return config.node.nodeId;
}

function freeId(nodes: readonly PlannedNode[]): string {
  const ids = new Set(nodes.map(idOf));
  let number = nodes.length + 1;
  while (ids.has(`node-${number}`)) number += 1;
  return `node-${number}`;
}

/** Names what a copy of this node must not share with it. For example, a copied member key would vote twice. */
function obstacleOf(config: NodeConfig): string | undefined {
  const { node, network, members, witness, rpc, lab } = config;
  if (members.list !== undefined) return 'members';
  if (network.tls !== undefined) return 'TLS between its nodes';
  if (config.class.port !== undefined) return 'a class';
  if (witness.key !== undefined) return `witness.key on ${node.nodeId}`;
  if (rpc.port !== undefined) return `rpc.port on ${node.nodeId}`;
  if (node.advertisedAddress !== undefined) return `node.advertised_address on ${node.nodeId}`;
  if (node.privateDir !== undefined) return `node.private_dir on ${node.nodeId}`;
  return lab.enabled ? undefined : `no lab on ${node.nodeId}`;
}

/**
 * Returns the next `count` free pairs of ports above those of the first node.
 * @throws ClusterRefusal
 */
async function freePorts({ currentPlans: nodes, addedHosts }: Cluster, count: number): Promise<Ports[]> {
  const first = { ...nodes[0]!.config.node, ...addedHosts };
  // A node that is down needs its ports again.
  const claimed = new Set(nodes.flatMap(({ config: { node, rpc } }) => [node.httpPort, node.p2pPort, rpc.port]));
  const isFree = async (host: string, port: number): Promise<boolean> =>
    port <= MAX_PORT && !claimed.has(port) && (await tryListening(host, port)) === undefined;
  const found: Ports[] = [];
  for (let offset = nodes.length; offset <= MAX_PORT_OFFSET; offset++) {
    const [httpPort, p2pPort] = [first.httpPort + offset, first.p2pPort + offset];
    if (!(await isFree(first.httpHost, httpPort)) || !(await isFree(first.p2pHost, p2pPort))) continue;
    claimed.add(httpPort).add(p2pPort);
    if (found.push({ httpPort, p2pPort }) === count) return found;
  }
  throw new ClusterRefusal('cannot-add', `too few ports are free after ${first.httpPort} and ${first.p2pPort}`);
}
