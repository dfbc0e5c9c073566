import { systemClock, type Clock } from '../../node/base/common/clock.js';
import type {
  AddedNode,
  ClusterNode,
  ClusterOrder,
  ClusterRequest,
  Outcome,
  SettingChange,
  ToParent,
} from '../lab/in-node/cluster-port.js';
import { Leases } from '../lab/in-node/leases.js';
import { AddedData } from './added-data.js';
import { AddedNodes } from './added-nodes.js';
import { ChainChange } from './chain-change.js';
import type { Cluster } from './cluster.js';
import { chainChanging, refusalOf } from './cluster-refusal.js';
import { KeptFaults } from './kept-faults.js';
import { KeptSettings } from './kept-settings.js';
import { KeptShape } from './kept-shape.js';
import { reviveNode, startNode } from './until-up.js';

/** How long to wait for a node to acknowledge an order. A node that takes longer is busy, or was paused from outside. */
const ORDER_TIMEOUT_MS = 1_500;

/**
 * Starts the cluster's side of the lab. It receives lab requests from individual nodes and applies them to all nodes.
 */
export function openLab(cluster: Cluster, clock: Clock = systemClock): ClusterLab {
  const lab = new ClusterLab(cluster, clock);
  cluster.events.on('message', (nodeId, message) => lab.received(nodeId, message)).on('changed', () => lab.changed());
  return lab;
}

interface Awaited {
  readonly nodeId: string;
  readonly resolve: () => void;
}

/**
 * The cluster's side of the lab. It remembers the faults, the shape, the mining and the limits, so that they also apply
 * to a node that starts later. It also times the leases, because any node may be down when a lease ends.
 */
export class ClusterLab {
  /** The cluster's owner must retire this data once all nodes have ended. */
  readonly addedData = new AddedData((text) => this.#cluster.print(text));
  readonly #cluster: Cluster;
  readonly #awaited = new Map<number, Awaited>();
  readonly #resumes = new Map<string, NodeJS.Timeout>();
  readonly #chain: ChainChange;
  readonly #added: AddedNodes;
  readonly #faults = new KeptFaults();
  readonly #shape: KeptShape;
  readonly #settings = new KeptSettings();
  readonly #leases: Leases;
  /** The nodes that were killed, stopped or paused with a lease and have not run since, each with that lease. */
  readonly #leasedDown = new Map<string, string>();
  /** Id of the node that hosts a class. It is set only while the guests of that class are mining. */
  #host: string | undefined;
  #lastId = 0;

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster;
    this.#leases = new Leases(clock, (lease) => void this.#endLease(lease));
    void cluster.allEnded.then(() => this.#leases.stop());
    const announce = (text: string): Promise<void> => this.#order({ kind: 'news', text });
    this.#chain = new ChainChange(cluster, {
      onBegin: () => this.#endFaults(),
      onArrival: () => this.addedData.retire(),
      changed: () => this.changed(),
      announce,
    });
    this.#shape = new KeptShape(cluster);
    this.#added = new AddedNodes(cluster, this.#chain, this.#shape, this.addedData);
  }

  /**
   * Handles a message from a node. The message is not assumed to be well-formed, because the user may have substituted
   * another program for the node.
   */
  received(nodeId: string, message: unknown): void {
    const { lab, ...rest } = (message ?? {}) as Partial<ToParent>;
    if (lab === 'hello') this.#welcome(nodeId);
    else if (lab === 'done' && 'id' in rest) this.#done(rest.id);
    else if (lab === 'ask' && 'request' in rest) void this.#respond(nodeId, rest.id!, rest.request);
  }

  changed(): void {
    const nodes = this.#nodes();
    const down = new Set(nodes.filter(({ state }) => state !== 'running').map(({ nodeId }) => nodeId));
    for (const [id, { nodeId, resolve }] of this.#awaited) {
      if (!down.has(nodeId)) continue;
      this.#awaited.delete(id);
      resolve();
    }
    for (const nodeId of this.#leasedDown.keys()) if (!down.has(nodeId)) this.#leasedDown.delete(nodeId);
    for (const { nodeId } of nodes) this.#sendNodes(nodeId);
    // Guests cannot mine while their host node is down.
    if (this.#host !== undefined && down.has(this.#host)) void this.#setGuests(this.#host, false);
  }

  /** Keeps a change for the next start of one node. */
  keepFor(nodeId: string, change: SettingChange): void {
    const allIds = this.#nodes().map((node) => node.nodeId);
    this.#settings.setFor(nodeId, change, allIds);
  }

  #sendNodes(nodeId: string, isWelcome = false): void {
    this.#cluster.send(nodeId, {
      lab: 'nodes',
      nodes: this.#nodes(),
      chains: this.#chain.chains,
      hasClass: this.#cluster.hasClass,
      canAdd: this.#added.canAdd,
      isWelcome,
    });
  }

  #sendOrder(nodeId: string, order: ClusterOrder): void {
    this.#cluster.send(nodeId, { lab: 'order', id: (this.#lastId += 1), order });
  }

  #welcome(nodeId: string): void {
    for (const order of this.#faults.ordersFor(nodeId)) this.#sendOrder(nodeId, order);
    this.#sendOrder(nodeId, { kind: 'temporary', addresses: this.#added.addresses });
    if (this.#shape.isSet) this.#sendOrder(nodeId, this.#shape.order);
    // A node's share depends on which nodes run.
    this.#sendNodes(nodeId);
    if (this.#host !== undefined) this.#sendOrder(nodeId, { kind: 'guests', areMining: true });
    const changes = this.#settings.changesFor(nodeId);
    if (changes.length > 0) this.#sendOrder(nodeId, { kind: 'settings', changes });
    this.#sendNodes(nodeId, true);
  }

  async #respond(nodeId: string, id: number, request: ClusterRequest): Promise<void> {
    this.#cluster.send(nodeId, { lab: 'answer', id, ...(await this.#outcomeOf(request, nodeId)) });
  }

  async #outcomeOf(request: ClusterRequest, nodeId: string): Promise<Outcome> {
    try {
      this.#leases.renew(leaseOf(request));
      if (request.kind === 'add') return { added: await this.#add(request.count, request.via) };
      await this.#do(request, nodeId);
      return {};
    } catch (error) {
      return { refusal: refusalOf(error) };
    }
  }

  async #add(count: number, via: string | undefined): Promise<AddedNode[]> {
    const added = await this.#added.add(count, via);
    this.#faults.place(added);
    const { partition } = this.#faults;
    // Do not wait for the newcomers. The node that has asked gets these orders before the response.
    void this.#order({ kind: 'temporary', addresses: this.#added.addresses });
    if (partition !== undefined) void this.#order(partition);
    if (this.#shape.isSet) void this.#sendShape();
    return added;
  }

  async #do(request: Exclude<ClusterRequest, { kind: 'add' }>, nodeId: string): Promise<void> {
    switch (request.kind) {
      case 'link':
        this.#faults.changeLink(nodeId, request);
        return this.#sendOrder(nodeId, request);
      case 'partition':
        this.#faults.divide(request);
        return this.#order(request);
      case 'shape':
        if (this.#chain.isChanging) throw chainChanging();
        this.#shape.set(request);
        return this.#sendShape();
      case 'shares':
        this.#settings.setForAll(request);
        return this.#order(request);
      case 'keep':
        return this.#keep(nodeId, request);
      case 'renew':
        return;
      case 'guests':
        return this.#setGuests(nodeId, request.areMining);
      case 'end-class':
        return void this.#cluster.events.emit('over', request.chain);
      case 'heal':
        return this.#heal('heal');
      case 'reset':
        this.#leases.clear();
        this.#settings.end();
        await this.#endShape();
        await this.#heal('reset');
        return this.#startAll();
      case 'process':
        return this.#process(request);
      case 'new-chain':
      case 'chain':
        return this.#chain.prepare(request);
      case 'leave-chain':
        return void this.#chain.begin();
    }
  }

  async #keep(nodeId: string, { change, isForAll }: Extract<ClusterRequest, { kind: 'keep' }>): Promise<void> {
    if (isForAll) this.#settings.setForAll(change);
    else this.keepFor(nodeId, change);
    this.#settings.endDesertedRace(this.#cluster.running.map(({ config }) => config.node.nodeId));
    if (isForAll) await this.#order({ kind: 'settings', changes: [change] });
  }

  /**
   * Forgets all injected faults. Called when all nodes are stopped, because faults do not carry over to another chain.
   * @returns the nodes that a lease has kept down.
   */
  #endFaults(): string[] {
    const leasedDown = [...this.#leasedDown.keys()];
    this.#leasedDown.clear();
    this.#leases.clear();
    this.#faults.end();
    this.#shape.end();
    this.#settings.end();
    for (const timer of this.#resumes.values()) clearTimeout(timer);
    this.#resumes.clear();
    return leasedDown;
  }

  /** Undoes the changes that were made with this lease. Never rejects. */
  async #endLease(lease: string): Promise<void> {
    if (this.#cluster.isStopping) return;
    this.#settings.end(lease);
    this.#faults.end(lease);
    const starts = [...this.#leasedDown]
      .filter(([, own]) => own === lease)
      .map(([nodeId]) =>
        reviveNode(this.#cluster, nodeId).catch((error: unknown) => {
          this.#cluster.print(`${nodeId} stays down: ${(error as Error).message}`);
        }),
      );
    await Promise.all([this.#order({ kind: 'end-lease', lease }), this.#endShape(lease), ...starts]);
  }

  async #sendShape(): Promise<void> {
    await this.#order(this.#shape.order);
    void this.#order({ kind: 'dial' });
  }

  async #endShape(lease?: string): Promise<void> {
    if (this.#shape.end(lease)) await this.#sendShape();
  }

  #setGuests(host: string, areMining: boolean): Promise<void> {
    this.#host = areMining ? host : undefined;
    return this.#order({ kind: 'guests', areMining });
  }

  async #heal(kind: 'heal' | 'reset'): Promise<void> {
    this.#faults.end();
    await this.#order({ kind });
    void this.#order({ kind: 'dial' });
  }

  async #startAll(): Promise<void> {
    await Promise.all(this.#nodes().map(({ nodeId }) => reviveNode(this.#cluster, nodeId)));
  }

  async #process({ verb, nodeId, seconds, lease, check }: Extract<ClusterRequest, { kind: 'process' }>): Promise<void> {
    if (check) return void this.#cluster.check(verb, nodeId);
    if (verb === 'start') return startNode(this.#cluster, nodeId);
    await this.#cluster.act(verb, nodeId);
    if (lease === undefined || verb === 'resume') this.#leasedDown.delete(nodeId);
    else this.#leasedDown.set(nodeId, lease);
    clearTimeout(this.#resumes.get(nodeId));
    this.#resumes.delete(nodeId);
    if (verb !== 'pause' || seconds === undefined) return;
    const resume = (): void => {
      // Ignore a failure, because the node may have been killed in the meantime.
      void this.#cluster.act('resume', nodeId).catch(() => undefined);
    };
    this.#resumes.set(nodeId, setTimeout(resume, seconds * 1000).unref());
  }

  /**
   * Sends an order to all nodes, and resolves when the running nodes have carried it out. A paused node receives the
   * order when it resumes.
   */
  async #order(order: ClusterOrder): Promise<void> {
    const all = this.#nodes().map(async ({ nodeId, state }) => {
      const id = (this.#lastId += 1);
      const isSent = this.#cluster.send(nodeId, { lab: 'order', id, order });
      if (!isSent || state !== 'running') return;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(() => this.#done(id), ORDER_TIMEOUT_MS);
        this.#awaited.set(id, {
          nodeId,
          resolve: () => {
            clearTimeout(timer);
            resolve();
          },
        });
      });
    });
    await Promise.all(all);
  }

  #done(id: number): void {
    const awaited = this.#awaited.get(id);
    this.#awaited.delete(id);
    awaited?.resolve();
  }

  #nodes(): ClusterNode[] {
    return this.#cluster.list().map(({ end: _end, ...node }) => node);
  }
}

function leaseOf(request: ClusterRequest): string | undefined {
  if (request.kind === 'link') return request.fault?.lease;
  if (request.kind === 'keep') return request.change.lease;
  return 'lease' in request ? request.lease : undefined;
}
