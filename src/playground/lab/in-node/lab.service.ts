import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { every, type Clock, type Timer } from '../../../node/base/common/clock.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import { HttpProblem } from '../../../node/base/common/http-problem.js';
import type { Logger } from '../../../node/base/common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { MAX } from '../../../client/lab-limits.js';
import { MIN_RETARGET_SECONDS } from '../../../consensus/params.js';
import { nextBits } from '../../../consensus/retarget.js';
import { workOf } from '../../../consensus/target.js';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import type { LabEvent } from '../../../node/api/events/event-schemas.js';
import { MinerService } from '../../../node/core/miner/miner.service.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import {
  ClusterPort,
  type ClusterChain,
  type ClusterListener,
  type ClusterNode,
  type ClusterOrder,
  type ClusterRequest,
  type Partition,
  type ProcessVerb,
  type SharedHashRate,
} from './cluster-port.js';
import { LabMining } from './lab-mining.js';
import {
  type LabView,
  type LinkRequest,
  type MiningRequest,
  type NewChainRequest,
  type SharesRequest,
} from './lab-schemas.js';
import { LabSetting } from './lab-setting.js';
import { LabMetrics } from './lab.metrics.js';
import { LinkFaults } from './link-faults.js';
import { checkKnown, planGroups } from './plan-groups.js';
import { shareOf } from './share-of.js';
import { SlowLinks } from './slow-links.js';

/**
 * Maximum number of disconnected peers to remember. It exceeds the number of nodes in any lab. A limit is needed
 * because unknown peers can connect under any name.
 */
const MAX_REMEMBERED = 100;

/**
 * Number of timer ticks after which an unrenewed lease expires. Ticks are counted instead of elapsed time, so that a
 * long pause of the process counts as only one tick. Renewals that were sent during the pause are then read before the
 * lease expires.
 */
const LEASE_STEPS = 5;
const LEASE_STEP_MS = 5_000;

/**
 * Injects faults so that users can watch how the network reacts. Nothing is persisted. Changes that affect several
 * nodes go through the cluster's parent process. Without a cluster, this node applies only its own part.
 */
@Injectable()
export class LabService implements Service, ClusterListener {
  readonly #config: NodeConfig;
  readonly #log: Logger;
  readonly #faults: LinkFaults;
  readonly #mining: LabMining;
  /**
   * How the total hash rate is divided among the nodes. It has a value only while this node mines according to that
   * division.
   */
  readonly #shared = new LabSetting<SharedHashRate>();
  readonly #leaseSteps = new Map<string, number>();
  readonly #leaseTimer: Timer;
  /**
   * Ids of disconnected peers, most recent last. They are kept so that requests can still name a peer that has just cut
   * its link with this node.
   */
  readonly #disconnected = new Set<string>();

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) clock: Clock,
    @Inject(LOGGER) logger: Logger,
    @Inject(ClusterPort) private readonly cluster: ClusterPort | undefined,
    private readonly peers: PeersService,
    private readonly chain: ChainService,
    miner: MinerService,
    private readonly feed: EventFeed,
    metrics: LabMetrics,
    slowLinks: SlowLinks,
  ) {
    this.#config = config;
    this.#log = logger.child({ module: 'lab' });
    const ended = (text: string): void => this.#report('end', text);
    this.#faults = new LinkFaults({ nodeId: config.node.nodeId, peers, slowLinks, clock, ended });
    this.#mining = new LabMining(miner, config.blockchain);
    this.#leaseTimer = every(clock, LEASE_STEP_MS, () => this.#countLeases());
    metrics.watch(() => this.#faults.count);
    peers.events.on('disconnected', ({ nodeId }) => this.#remember(nodeId));
  }

  async start(): Promise<void> {
    this.#log.warn('The lab is on: anyone who can write to this node can break its network');
    await this.cluster?.open(this);
  }

  stop(): void {
    this.#faults.stop();
    this.#leaseTimer.cancel();
  }

  view(): LabView {
    const { partition, links } = this.#faults;
    const { nodes, chains } = this.cluster ?? {};
    return {
      nodeId: this.#config.node.nodeId,
      mining: this.#mining.view,
      links: links.map(({ nodeId, fault, endsInSeconds }) => ({ nodeId, ...fault, endsInSeconds })),
      groups: partition?.groups.map((group) => [...group]) ?? null,
      groupsEndInSeconds: partition?.seconds ?? null,
      nodes: [...this.#config.lab.nodes],
      cluster: nodes === undefined ? null : { nodes: [...nodes] },
      chains: chains?.map((chain) => ({ ...chain })) ?? null,
    };
  }

  /**
   * Partitions the network so that only nodes in the same group can communicate.
   * @throws HttpProblem
   */
  async partition({ groups, ...rest }: Partition): Promise<void> {
    await this.#everywhere({ kind: 'partition', groups: planGroups(groups, this.#known), ...rest });
  }

  /**
   * Cuts or slows the link between this node and another node.
   * @throws HttpProblem
   */
  disturb(nodeId: string, { cut, delayMs = 0, jitterMs = 0, seconds, lease }: LinkRequest): void {
    this.#checkOther(nodeId);
    this.#renewLease(lease);
    this.#faults.disturb(nodeId, { cut: cut === true, delayMs, jitterMs }, seconds, lease);
    const late = jitterMs === 0 ? `${delayMs} ms` : `${delayMs} to ${delayMs + jitterMs} ms`;
    this.#report('link', `Link with ${nodeId} ${cut ? 'cut' : `slower by ${late}`} for ${seconds} s`);
  }

  /**
   * Removes the fault that `disturb` put on a link.
   * @throws HttpProblem
   */
  restoreLink(nodeId: string): void {
    this.#checkOther(nodeId);
    if (this.#faults.restore(nodeId)) this.#report('link', `Link with ${nodeId} back to normal`);
  }

  async setMining(request: MiningRequest): Promise<void> {
    const hadShare = this.#shared.value !== undefined;
    this.#renewLease(request.lease);
    this.#shared.set(undefined, request.lease);
    this.#mining.set(request);
    this.#report('mining', `Mining: ${this.#mining.text}`);
    if (hadShare && !this.#isAlone) await this.#request({ kind: 'end-shares', lease: request.lease });
  }

  /**
   * Makes all nodes mine continuously. The total hash rate is chosen to yield one block every `seconds`, and each node
   * gets its share of that total.
   * @throws HttpProblem
   */
  async share({ shares, seconds, lease }: SharesRequest): Promise<void> {
    const named = Object.entries(shares);
    for (const [nodeId] of named) checkKnown(nodeId, this.#known);
    // Compute the total hash rate here, once for all nodes. It depends on the current difficulty, and a node that
    // starts later may not have the latest blocks yet.
    const tries = Number(workOf(nextBits(this.chain.tip, this.chain.params)));
    const hashRate = Math.min(MAX.hashRate, tries / seconds);
    await this.#everywhere({ kind: 'shares', shares: named, hashRate, lease });
  }

  async renew(lease: string): Promise<void> {
    await this.#everywhere({ kind: 'renew', lease });
  }

  /**
   * Reports whether `nodeId` is this node. A request to stop or pause this node must be answered before it is carried
   * out.
   */
  isOwn(nodeId: string): boolean {
    return nodeId === this.#config.node.nodeId;
  }

  /**
   * @param check only report whether the request would be rejected.
   * @throws HttpProblem
   */
  async process(nodeId: string, verb: ProcessVerb, seconds: number, check = false): Promise<void> {
    this.checkCluster();
    checkKnown(nodeId, this.#known);
    await this.#request({ kind: 'process', nodeId, verb, seconds, ...(check ? { check } : {}) });
  }

  /**
   * Prepares a restart of all nodes with an empty chain. The restart happens at `leaveChain`.
   * @throws HttpProblem
   */
  async makeChain(request: NewChainRequest): Promise<void> {
    const chains = this.checkCluster();
    const first = chains.find(({ isFirst }) => isFirst)!;
    const {
      difficulty = first.difficulty,
      retargetInterval = first.retargetInterval,
      targetSpacingSeconds = first.targetSpacingSeconds,
    } = request;
    const retargetSeconds = retargetInterval * targetSpacingSeconds;
    if (retargetInterval > 0 && retargetSeconds < MIN_RETARGET_SECONDS) {
      const detail = `retargetInterval times targetSpacingSeconds must be at least ${MIN_RETARGET_SECONDS} seconds, is ${retargetSeconds}`;
      throw new HttpProblem(400, 'invalid-request', detail);
    }
    await this.#request({ kind: 'new-chain', rules: { difficulty, retargetInterval, targetSpacingSeconds } });
  }

  /**
   * Prepares a switch of all nodes to this chain. The switch happens at `leaveChain`.
   * @throws HttpProblem
   */
  async chooseChain(name: string): Promise<void> {
    this.checkCluster();
    await this.#request({ kind: 'chain', name });
  }

  /**
   * Starts the chain switch that `makeChain` or `chooseChain` prepared. Called once the HTTP response has been sent.
   */
  leaveChain(): void {
    // Ignore the result, because the switch stops this process before the result can arrive.
    void this.#request({ kind: 'leave-chain' }).catch(() => undefined);
  }

  /** Returns the lab state as it will be after `verb` has been applied to this node's own process. */
  viewAfter(verb: ProcessVerb): LabView {
    const { cluster, ...rest } = this.view();
    const state = ({ kill: 'ended', stop: 'ended', pause: 'paused' } as const)[verb as string];
    const nodes = cluster?.nodes.map((node) => (this.isOwn(node.nodeId) && state ? { ...node, state } : node)) ?? [];
    return { ...rest, cluster: { nodes } };
  }

  /** Restores all links. Processes and mining stay as they are. */
  async heal(): Promise<void> {
    await this.#everywhere({ kind: 'heal' });
  }

  /** Restores all links, starts all nodes, and restores their configured mining. */
  async reset(): Promise<void> {
    await this.#everywhere({ kind: 'reset' });
  }

  /** Notifies all nodes whether guests are mining. While they are, the nodes do not mine. */
  async leaveMining(areMining: boolean): Promise<void> {
    await this.#everywhere({ kind: 'guests', areMining });
  }

  /**
   * Stops all nodes permanently.
   * @throws HttpProblem
   */
  async endCluster(chain: 'keep' | 'delete'): Promise<void> {
    this.checkCluster();
    await this.#request({ kind: 'end-class', chain });
  }

  applyOrder(order: ClusterOrder): void {
    if ('lease' in order) this.#renewLease(order.lease);
    switch (order.kind) {
      case 'partition': {
        this.#faults.divide(order);
        const groups = order.groups.map((group) => group.join(', ')).join(' / ');
        const what = this.#isAlone ? 'Only the links of this node, which is not in a cluster, are cut' : 'Network cut';
        return this.#report('partition', `${what} for ${order.seconds} s: ${groups}`);
      }
      case 'heal':
        this.#faults.restoreAll();
        return this.#report('heal', this.#healed);
      case 'reset':
        this.#leaseSteps.clear();
        this.#end();
        return this.#report('reset', `${this.#healed}, mining as configured`);
      case 'shares':
        this.#shared.set(order, order.lease);
        this.#applyShare();
        return this.#report('mining', `Mining: ${this.#mining.text}`);
      case 'news':
        return this.#report('chain', order.text);
      case 'guests':
        this.#mining.leaveToGuests(order.areMining);
        return this.#report('mining', order.areMining ? 'Guests mine now' : `No guest mines: ${this.#mining.text}`);
      case 'dial':
        return this.peers.redial();
      case 'renew':
    }
  }

  nodesChanged(nodes: readonly ClusterNode[], before: readonly ClusterNode[] | undefined): void {
    for (const { nodeId, state } of nodes) {
      const then = before?.find((node) => node.nodeId === nodeId)?.state;
      if (then !== undefined && then !== state)
        this.#report('process', `${nodeId} ${state === 'ended' ? 'has' : 'is'} ${state}`);
    }
    this.#applyShare();
  }

  /** Applies this node's share of the hash rate. Must be called again whenever the set of running nodes changes. */
  #applyShare(): void {
    if (this.#shared.value === undefined) return;
    const { shares, hashRate, lease } = this.#shared.value;
    const { nodeId } = this.#config.node;
    const clusterIds = this.cluster?.nodes?.flatMap((node) => (node.state === 'running' ? [node.nodeId] : []));
    const peerIds = this.peers.list().flatMap(({ id, connected }) => (connected && id !== null ? [id] : []));
    const running = clusterIds ?? [nodeId, ...peerIds];
    // A node that is stopping is not in `running`, and takes no share.
    if (running.includes(nodeId)) this.#mining.setShare(shareOf(nodeId, shares, running), hashRate, lease);
  }

  #renewLease(lease: string | undefined): void {
    if (lease !== undefined) this.#leaseSteps.set(lease, LEASE_STEPS);
  }

  #countLeases(): void {
    for (const [lease, steps] of this.#leaseSteps) {
      this.#leaseSteps.set(lease, steps - 1);
      if (steps > 1) continue;
      this.#leaseSteps.delete(lease);
      this.#end(lease);
      if (!this.#isAlone) void this.#request({ kind: 'end-lease', lease });
      this.#report('end', `A page's lease expired and its changes were undone; mining: ${this.#mining.text}`);
    }
  }

  /** Undoes the changes made with this lease, or all changes if no lease is given. */
  #end(lease?: string): void {
    this.#faults.restoreAll(lease);
    this.#shared.end(lease);
    this.#mining.reset(lease);
    this.#applyShare();
  }

  async #everywhere(order: ClusterRequest & ClusterOrder): Promise<void> {
    if (!this.#isAlone) return this.#request(order);
    this.applyOrder(order);
    if (order.kind === 'heal' || order.kind === 'reset') this.applyOrder({ kind: 'dial' });
  }

  /** @throws HttpProblem if the parent process rejects the request. */
  async #request(request: ClusterRequest): Promise<void> {
    const refusal = await this.cluster!.ask(request);
    if (refusal === undefined) return;
    throw new HttpProblem(refusal.code.startsWith('unknown-') ? 404 : 409, refusal.code, refusal.message);
  }

  /** Whether this node runs outside a cluster. */
  get #isAlone(): boolean {
    return this.cluster?.nodes === undefined;
  }

  /**
   * @returns the cluster's chains.
   * @throws HttpProblem if there is no cluster.
   */
  checkCluster(): readonly ClusterChain[] {
    if (!this.#isAlone) return this.cluster?.chains ?? [];
    const detail =
      'this node is not part of a cluster, so the lab cannot start or stop nodes; start them with `minichain cluster`';
    throw new HttpProblem(409, 'no-cluster', detail);
  }

  get #healed(): string {
    return this.#isAlone ? 'Links of this node healed' : 'Network healed';
  }

  get #known(): ReadonlySet<string> {
    const clusterIds = this.cluster?.nodes?.map(({ nodeId }) => nodeId);
    const peerIds = this.peers.list().flatMap(({ id }) => id ?? []);
    return new Set([this.#config.node.nodeId, ...(clusterIds ?? [...peerIds, ...this.#disconnected])]);
  }

  #remember(nodeId: string): void {
    this.#disconnected.delete(nodeId);
    this.#disconnected.add(nodeId);
    if (this.#disconnected.size > MAX_REMEMBERED) this.#disconnected.delete(this.#disconnected.values().next().value!);
  }

  #checkOther(nodeId: string): void {
    const peerIds = this.peers.list().flatMap(({ id }) => id ?? []);
    checkKnown(nodeId, new Set([...this.#known, ...peerIds]));
    if (!this.isOwn(nodeId)) return;
    throw new HttpProblem(400, 'own-node', `${nodeId} is this node; name the node at the other end of the link`);
  }

  #report(change: LabEvent['change'], text: string): void {
    this.#log.warn({ change }, `Lab: ${text}`);
    this.feed.emit({ type: 'lab', change, text });
  }
}
