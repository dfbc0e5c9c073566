import { tryListening } from '../../../cli/kit/open/check-ports.js';
import { MAX } from '../../../client/lab/lab-limits.js';
import { neighboursIn } from '../../../client/lab/lab-shapes.js';
import { taskQueue } from '../../../common/task-queue.js';
import { plural } from '../../../common/text/words.js';
import { dialAddressOf, urlOf } from '../../../node/base/config/local-url.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import type { AddedNode } from '../../lab/in-node/cluster-port.js';
import type { LabBook } from '../../lab/state/lab-book.js';
import {
  createAddedFolder,
  deleteAddedFolder,
  findAddedFolders,
  isFolderInUse,
  type AddedFolder,
} from '../folders/added-folders.js';
import type { ChainChange } from '../chains/chain-change.js';
import { checkSlots } from './check-slots.js';
import type { Cluster } from '../cluster.js';
import { chainChanging, ClusterRefusal, clusterStopping } from '../cluster-refusal.js';
import { planNode, type PlannedNode } from '../plan/plan-cluster.js';

/** How far above the first node's ports to look for free ones. */
const MAX_PORT_OFFSET = 200;
const MAX_PORT = 65_535;

type Chain = Pick<ChainChange, 'isChanging' | 'parentsOfAdded'>;
type Ports = Pick<NodeConfig['node'], 'httpPort' | 'p2pPort'>;

/**
 * Adds nodes to a running cluster. Each is a copy of the first node with its own id, ports and data, and knows the
 * address of one other node. An added node belongs to its chain. It stops when the cluster ends or leaves that chain,
 * and keeps its folder. A stopped node is no part of the cluster until it is added again, so nothing counts it as down.
 */
export class AddedNodes {
  readonly #cluster: Cluster;
  readonly #chain: Chain;
  readonly #book: LabBook;
  /** The folders of the chain's stopped nodes, by the ids under which they will start. */
  readonly #stopped = new Map<string, string>();
  /** Changes run one after another, so that two cannot choose the same ports or the same folder. */
  readonly #changes = taskQueue();

  constructor(cluster: Cluster, chain: Chain, book: LabBook) {
    this.#cluster = cluster;
    this.#chain = chain;
    this.#book = book;
  }

  get canAdd(): boolean {
    return obstacleOf(this.#cluster.currentPlans[0]!.config) === undefined;
  }

  get stoppedIds(): string[] {
    if (this.#chain.isChanging) return [];
    return [...this.#stopped.keys()].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  }

  /** Looks for the added nodes of a chain that has just been opened. A node whose id is taken gets another. */
  findStopped(): void {
    const cluster = this.#cluster;
    const { config } = cluster.currentPlans[0]!;
    const folders = findAddedFolders(this.#chain.parentsOfAdded, config);
    const recordedIds = folders.map(({ nodeId }) => nodeId);
    this.#stopped.clear();
    for (const { nodeId, path } of folders) {
      this.#stopped.set(this.#takenIds.includes(nodeId) ? this.#freeId(recordedIds) : nodeId, path);
    }
    const [first] = this.#stopped.keys();
    if (first === undefined) return;
    const count = plural(this.#stopped.size, 'added node');
    cluster.print(`This chain has ${count}, now stopped. To start ${first}, run:\n  ${cluster.startCommand(first)}`);
  }

  /**
   * Starts `count` nodes, or none.
   * @param via the node whose address they get. By default each gets that of the last running node before it, so
   * that no node becomes a hub (see `withOutbound`).
   * @throws ClusterRefusal, CliError, ConfigError
   */
  add(count: number, via: string | undefined): Promise<AddedNode[]> {
    return this.#changes.run(() => this.#add(count, via));
  }

  /**
   * Adds a stopped node again.
   * @throws ClusterRefusal, ConfigError
   */
  async bringBack(nodeId: string): Promise<void> {
    await this.#changes.run(async () => {
      const path = this.#stopped.get(nodeId);
      // An earlier request may have started or removed the node.
      if (path !== undefined) await this.#add(1, undefined, { nodeId, path });
    });
  }

  /** @throws ClusterRefusal */
  checkRemovable(nodeId: string, isForced: boolean): void {
    const cluster = this.#cluster;
    this.#checkSteady();
    const state = this.#stopped.has(nodeId) ? 'stopped' : cluster.stateOf(nodeId);
    if (cluster.plans.some((plan) => idOf(plan) === nodeId)) {
      throw new ClusterRefusal('cannot-remove', `${nodeId} is no added node, so it can only be stopped`);
    }
    if (state === 'running') return void cluster.check('stop', nodeId);
    if (isForced) return;
    const advice = `${state === 'paused' ? 'resume' : 'start'} it first, or force the removal`;
    const problem = `${nodeId} is not running, and may have entries or payments that the others lack`;
    throw new ClusterRefusal('not-running', `${problem}: ${advice}`);
  }

  /**
   * Stops a node, and deletes its data.
   * @throws ClusterRefusal, or an error of the file system.
   */
  remove(nodeId: string): Promise<void> {
    return this.#changes.run(async () => {
      this.checkRemovable(nodeId, true);
      const plan = this.#cluster.currentPlans.find((one) => idOf(one) === nodeId);
      const path = plan?.config.node.dataDir ?? this.#stopped.get(nodeId)!;
      if (plan !== undefined) await this.#cluster.remove(nodeId);
      if (path === ':memory:') return;
      // The node stays on the list if its folder cannot be deleted.
      this.#stopped.set(nodeId, path);
      if (await isFolderInUse(path))
        throw new ClusterRefusal('cannot-remove', `another node runs on ${path}: stop it first`);
      deleteAddedFolder(path);
      this.#stopped.delete(nodeId);
    });
  }

  get #takenIds(): string[] {
    return [...this.#cluster.currentPlans.map(idOf), ...this.#stopped.keys()];
  }

  #freeId(reserved: readonly string[]): string {
    const taken = new Set([...this.#takenIds, ...reserved]);
    let number = this.#cluster.plans.length + 1;
    while (taken.has(`node-${number}`)) number += 1;
    return `node-${number}`;
  }

  async #add(count: number, viaId: string | undefined, stopped?: AddedFolder): Promise<AddedNode[]> {
    const cluster = this.#cluster;
    this.#check(count, viaId);
    const allPorts = await freePorts(cluster, count);
    // The cluster may have changed during the search.
    this.#check(count, viaId);
    const newcomers: { plan: PlannedNode; via: string }[] = [];
    for (const ports of allPorts) {
      const planned = newcomers.map(({ plan }) => plan);
      const running = [...cluster.running, ...planned];
      const via = running.find((node) => idOf(node) === viaId) ?? running.at(-1);
      if (via === undefined)
        throw new ClusterRefusal('not-running', 'no node is running to join through: start one first');
      const others = [...cluster.currentPlans, ...planned];
      const plan = this.#plan(stopped?.nodeId ?? this.#freeId(planned.map(idOf)), ports, via);
      // `--via` can name the neighbour of the first newcomer only, because the others may line up behind that one.
      const neighbour = this.#neighbourOf(plan, others, running, planned.length === 0 ? viaId : undefined);
      newcomers.push({ plan, via: neighbour ?? idOf(via) });
    }
    const paths = stopped === undefined ? this.#createFolders(newcomers.map(({ plan }) => plan)) : [stopped.path];
    for (const [i, { plan, via }] of newcomers.entries()) {
      this.#stopped.delete(idOf(plan));
      this.#book.place(idOf(plan), via);
      cluster.add(planNode(plan.configPath, { ...plan.env, MINICHAIN_NODE_DATA_DIR: paths[i] }));
    }
    return newcomers.map(({ plan, via }) => ({ nodeId: idOf(plan), url: urlOf(plan.config), via }));
  }

  /**
   * Returns a new data folder for each node.
   * @throws CliError, and then no folder is left.
   */
  #createFolders(nodes: readonly PlannedNode[]): string[] {
    if (this.#cluster.plans[0]!.config.node.dataDir === ':memory:') return nodes.map(() => ':memory:');
    const paths: string[] = [];
    try {
      for (const { config } of nodes) paths.push(createAddedFolder(this.#chain.parentsOfAdded[0], config));
      return paths;
    } catch (error) {
      paths.forEach(deleteAddedFolder);
      throw error;
    }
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
  #checkSteady(): void {
    if (this.#cluster.isStopping) throw clusterStopping();
    if (this.#chain.isChanging) throw chainChanging();
  }

  /** @throws ClusterRefusal */
  #check(count: number, viaId: string | undefined): void {
    this.#checkSteady();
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
  #plan(nodeId: string, ports: Ports, via: PlannedNode): PlannedNode {
    const { configPath, env, config } = this.#cluster.currentPlans[0]!;
    const hosts = this.#cluster.addedHosts;
    const url = urlOf({ ...config, node: { ...config.node, ...hosts, ...ports } });
    return planNode(configPath, {
      ...env,
      MINICHAIN_NODE_NODE_ID: nodeId,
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
async function freePorts({ plans, currentPlans: nodes, addedHosts }: Cluster, count: number): Promise<Ports[]> {
  const first = { ...nodes[0]!.config.node, ...addedHosts };
  // A node that is down needs its ports again.
  const claimed = new Set(nodes.flatMap(({ config: { node, rpc } }) => [node.httpPort, node.p2pPort, rpc.port]));
  const isFree = async (host: string, port: number): Promise<boolean> =>
    port <= MAX_PORT && !claimed.has(port) && (await tryListening(host, port)) === undefined;
  const found: Ports[] = [];
  for (let offset = plans.length; offset <= MAX_PORT_OFFSET; offset++) {
    const [httpPort, p2pPort] = [first.httpPort + offset, first.p2pPort + offset];
    if (!(await isFree(first.httpHost, httpPort)) || !(await isFree(first.p2pHost, p2pPort))) continue;
    claimed.add(httpPort).add(p2pPort);
    if (found.push({ httpPort, p2pPort }) === count) return found;
  }
  throw new ClusterRefusal('cannot-add', `too few ports are free after ${first.httpPort} and ${first.p2pPort}`);
}
