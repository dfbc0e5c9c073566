import { Inject, Injectable } from '@nestjs/common';
import type { Peers } from '../../../client/answers.js';
import { ABSENT_MS } from '../../../client/lab/lab-absence.js';
import { BoundedMap } from '../../../node/base/common/limits/bounded-map.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import { ClusterPort, type ClusterRequest, type Outcome } from './cluster-port.js';
import { httpFor, LabNodes, type Caller } from './lab-nodes.js';
import { checkKnown } from './plan-groups.js';

/**
 * Maximum number of disconnected peers to remember. It exceeds the number of nodes in any lab. A limit is needed
 * because unknown peers can connect under any name.
 */
const MAX_REMEMBERED = 100;

export interface OtherNode {
  readonly nodeId: string;
  readonly url: string;
  /** Why the node is known to be absent, or null. */
  readonly problem: string | null;
}

/** Knows which nodes belong to the lab, and sends requests to the cluster that runs them, if there is one. */
@Injectable()
export class LabNetwork {
  /**
   * Ids of disconnected peers, most recent last. They are kept so that requests can still name a peer that has just cut
   * its link with this node.
   */
  readonly #disconnected = new BoundedMap<string, true>(MAX_REMEMBERED);

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(ClusterPort) private readonly cluster: ClusterPort | undefined,
    private readonly peers: PeersService,
    private readonly labNodes: LabNodes,
  ) {
    peers.events.on('disconnected', ({ nodeId }) => this.#disconnected.set(nodeId, true));
    peers.events.on('connected', () => {
      // This node has no token of its own for the others.
      if (this.isAlone && !config.http.requireReadToken) void labNodes.learnIds();
    });
  }

  /** @throws HttpProblem if the parent process rejects the request. */
  async request(request: ClusterRequest): Promise<Outcome> {
    const outcome = await this.cluster!.ask(request);
    const { refusal } = outcome;
    if (refusal === undefined) return outcome;
    const { code, message, instead } = refusal;
    throw new HttpProblem(code.startsWith('unknown-') ? 404 : 409, code, message, {}, { instead });
  }

  /** Whether this node runs outside a cluster. */
  get isAlone(): boolean {
    return this.cluster?.state === undefined;
  }

  /** Whether Compose's service `lab` can control this node. */
  get hasKeeper(): boolean {
    return this.config.lab.startedBy === 'compose' && this.cluster !== undefined;
  }

  get isLabDown(): boolean {
    return this.hasKeeper && this.isAlone;
  }

  get reachesOthers(): boolean {
    return !this.isAlone || this.config.lab.nodes.length > 1;
  }

  get known(): ReadonlySet<string> {
    const clusterIds = this.cluster?.state?.nodes.map(({ nodeId }) => nodeId);
    return new Set([this.ownId, ...(clusterIds ?? [...this.listedIds, ...this.peerIds])]);
  }

  /** The present and the recent peers of this node, in the lab or outside it. */
  get peerIds(): string[] {
    return [...this.peers.views.list().flatMap(({ id }) => id ?? []), ...Array.from(this.#disconnected, ([id]) => id)];
  }

  /** Asks the lab's nodes for their peers, because a node outside the lab may have a link with only one of them. */
  async findPeerIds(caller: Caller): Promise<string[]> {
    const present = (await this.labNodes.find(caller)).filter(({ problem }) => problem === null);
    const lists = present.map(({ url }) =>
      httpFor(caller, url)
        .json<Peers>('GET', '/peers', undefined, { timeoutMs: ABSENT_MS })
        .then(
          ({ body }) => body.peers.flatMap(({ id }) => id ?? []),
          () => [],
        ),
    );
    return [...this.peerIds, ...(await Promise.all(lists)).flat()];
  }

  get clusterIds(): string[] {
    return this.cluster?.state?.nodes.map(({ nodeId }) => nodeId) ?? [this.ownId];
  }

  get ownId(): string {
    return this.config.node.nodeId;
  }

  /** The lab's other nodes. Without a cluster, these are as current as the last `LabNodes.find`. */
  get others(): OtherNode[] {
    const ofCluster = this.cluster?.state?.nodes.map(({ nodeId, url, state }) => ({
      nodeId,
      url,
      problem: state === 'running' ? null : `it ${state === 'ended' ? 'has' : 'is'} ${state}`,
    }));
    return (ofCluster ?? this.labNodes.listed).flatMap(({ nodeId, url, problem }) =>
      nodeId === null || this.isOwn(nodeId) ? [] : { nodeId, url, problem },
    );
  }

  get listedIds(): ReadonlySet<string> {
    return new Set(this.labNodes.listed.flatMap(({ nodeId }) => nodeId ?? []));
  }

  /** Without a cluster: the nodes that divide the hash rate. */
  get running(): string[] {
    const others = this.reachesOthers
      ? this.labNodes.listed.flatMap(({ nodeId, problem }) => (problem === null && nodeId !== null ? [nodeId] : []))
      : this.peers.views.list().flatMap(({ id, connected }) => (connected && id !== null ? [id] : []));
    return [...new Set([this.ownId, ...others])];
  }

  /**
   * Reports whether `nodeId` is this node. A request to stop or pause this node must be answered before it is carried
   * out.
   */
  isOwn(nodeId: string): boolean {
    return nodeId === this.ownId;
  }

  /** @throws HttpProblem unless `nodeId` names another node that this one knows. */
  checkOther(nodeId: string): void {
    const peerIds = this.peers.views.list().flatMap(({ id }) => id ?? []);
    checkKnown(nodeId, new Set([...this.known, ...peerIds]));
    if (!this.isOwn(nodeId)) return;
    throw new HttpProblem(400, 'own-node', `${nodeId} is this node; name the node at the other end of the link`);
  }
}
