import { Inject, Injectable } from '@nestjs/common';
import { MinichainError } from '../../../client/minichain-error.js';
import { isTrusted } from '../../../node/api/http/guards.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import { formatJoin } from '../../../node/base/config/join-text.js';
import { dialAddressOf } from '../../../node/base/config/local-url.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { processCommand, START_LAB } from '../../../common/chain-words/without-cluster.js';
import { MIN_RETARGET_SECONDS } from '../../../consensus/params.js';
import { ClusterPort, type AddedNode, type ClusterChain, type ProcessVerb } from './cluster-port.js';
import { httpFor, LabNodes, notAsked, type Caller } from './lab-nodes.js';
import type { AddRequest, NewChainRequest, ProcessRequest, RemoveRequest, ShapeRequest } from './lab-schemas.js';
import { LeavingNode } from './leaving-node.js';
import { newCoinRules } from './new-coin-rules.js';
import { checkKnown } from './plan-groups.js';
import { LabNetwork } from './lab-network.js';

/** A node with a long branch of its own needs many requests to compare it with the others. */
const LEAVE_MS = 60_000;

/** Starts and stops the processes of the nodes, shapes their network, and switches their chain. Only a cluster can do that. */
@Injectable()
export class ClusterControls {
  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(ClusterPort) private readonly cluster: ClusterPort | undefined,
    private readonly network: LabNetwork,
    private readonly nodes: LabNodes,
    private readonly leaving: LeavingNode,
  ) {}

  /** Whether the whole cluster is about to stop. Only a cluster with a class announces that. */
  get isEnding(): boolean {
    return this.cluster?.state?.isEnding === true;
  }

  /**
   * @param check only report whether the request would be rejected.
   * @throws HttpProblem
   */
  async process(nodeId: string, verb: ProcessVerb, request: ProcessRequest, check = false): Promise<void> {
    this.checkCluster(processCommand(this.config.lab.startedBy, verb, nodeId));
    checkKnown(nodeId, new Set([...this.network.known, ...(this.cluster?.state?.stoppedIds ?? [])]));
    await this.network.request({ kind: 'process', nodeId, verb, ...request, ...(check ? { check } : {}) });
  }

  /** @throws HttpProblem */
  async add({ count, via }: AddRequest): Promise<readonly AddedNode[]> {
    this.checkCluster(this.#joinCommand());
    const { added = [] } = await this.network.request({ kind: 'add', count, via });
    return added;
  }

  /**
   * Checks that the node can be removed. Unless the removal is forced, the node then refuses posts until `remove`.
   * @throws HttpProblem
   */
  async prepareRemoval(nodeId: string, { force }: RemoveRequest, caller: Caller): Promise<void> {
    this.checkCluster(undefined, 'remove nodes');
    await this.network.request({ kind: 'remove', nodeId, force, check: true });
    if (force) return;
    const other = this.network.others.find((node) => node.nodeId === nodeId);
    if (other === undefined) return this.leaving.prepare(caller);
    try {
      await httpFor(caller, other.url).json('POST', '/lab/leave', {}, { timeoutMs: LEAVE_MS });
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      throw error.status === undefined
        ? notAsked(nodeId, error)
        : new HttpProblem(error.status, error.code, error.detail);
    }
  }

  /** @throws HttpProblem */
  async remove(nodeId: string, { force }: RemoveRequest): Promise<void> {
    await this.network.request({ kind: 'remove', nodeId, force });
  }

  /** @throws HttpProblem */
  async setShape(request: ShapeRequest): Promise<void> {
    this.checkCluster(undefined, 'hold a shape');
    await this.network.request({ kind: 'shape', ...request });
  }

  /**
   * Refuses a chain change that comes from the page of an added node. The change would stop that node, and the other
   * nodes do not trust its page.
   * @throws HttpProblem
   */
  checkPageSurvives({ headers }: Caller): void {
    const nodes = this.cluster?.state?.nodes ?? [];
    const own = nodes.find(({ nodeId }) => this.network.isOwn(nodeId));
    if (!own?.isAdded || headers.origin === undefined || !isTrusted(headers, [])) return;
    const configured = nodes.filter(({ isAdded }) => !isAdded);
    const running = configured.find(({ state }) => state === 'running');
    const { nodeId, url } = running ?? configured[0]!;
    const advice = running === undefined ? `start ${nodeId}, and use its page` : `use the page of ${nodeId}`;
    throw new HttpProblem(
      409,
      'added-node',
      `${own.nodeId} and its page would stop with this chain: ${advice} at ${this.nodes.publicUrlOf(url)}`,
    );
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
    const coins = newCoinRules(request, first.coins);
    const rules = { difficulty, retargetInterval, targetSpacingSeconds, coins, outbound: request.outbound };
    const lesson = request.forLesson ? { name: request.lessonName } : undefined;
    await this.network.request({ kind: 'new-chain', rules, lesson });
  }

  /**
   * Prepares a switch of all nodes to this chain. The switch happens at `leaveChain`.
   * @throws HttpProblem
   */
  async chooseChain(name: string): Promise<void> {
    this.checkCluster();
    await this.network.request({ kind: 'chain', name });
  }

  /**
   * Starts the chain switch that `makeChain` or `chooseChain` prepared. Called once the HTTP response has been sent.
   */
  leaveChain(): void {
    // Ignore the result, because the switch stops this process before the result can arrive.
    void this.network.request({ kind: 'leave-chain' }).catch(() => undefined);
  }

  /**
   * Stops all nodes permanently.
   * @throws HttpProblem
   */
  async endCluster(chain: 'keep' | 'delete'): Promise<void> {
    this.checkCluster();
    await this.network.request({ kind: 'end-class', chain });
  }

  /**
   * @param equivalent a command that has the same effect without a cluster.
   * @returns the cluster's chains.
   * @throws HttpProblem if there is no cluster.
   */
  checkCluster(equivalent?: string, task = 'start and stop its nodes'): readonly ClusterChain[] {
    if (!this.network.isAlone) return this.cluster?.state?.chains ?? [];
    const { startedBy } = this.config.lab;
    const { hasKeeper } = this.network;
    const instead = equivalent ?? (hasKeeper ? START_LAB : undefined);
    const exception = hasKeeper ? '' : ', as with members, TLS or tokens';
    const problem =
      startedBy === 'compose'
        ? `Compose's service \`lab\` does not control this node${exception}`
        : `only a cluster can ${task}, and this node is not part of one`;
    const where = startedBy === undefined ? '' : "in the project's folder, ";
    const advice =
      instead === undefined
        ? 'stop the nodes, and start them with `npm start` or `minichain cluster`'
        : `${where}run \`${instead}\``;
    throw new HttpProblem(409, 'no-cluster', `${problem}; ${advice}`, {}, { instead });
  }

  /** Returns undefined under Compose, where the node's address is of no use outside its containers. */
  #joinCommand(): string | undefined {
    const { startedBy } = this.config.lab;
    if (startedBy === 'compose') return undefined;
    const program = startedBy === 'script' ? './minichain' : 'minichain';
    return `${program} start --join ${formatJoin(dialAddressOf(this.config), this.config)}`;
  }
}
