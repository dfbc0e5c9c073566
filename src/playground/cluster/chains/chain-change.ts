import { existsSync } from 'node:fs';
import type { ClusterChain, ClusterRequest } from '../../lab/in-node/cluster-port.js';
import { keepLessonChain } from '../../lab/chain-folder.js';
import type { Cluster } from '../cluster.js';
import { ClusterRefusal, chainChanging, classRunning } from '../cluster-refusal.js';
import { KeptChains, type Chain } from './kept-chains.js';
import type { PlannedNode } from '../plan/plan-cluster.js';
import { untilUpOrDown, whyNotUp } from '../processes/until-up.js';

/**
 * A chain change stops all nodes, so it waits until the node that received the HTTP request reports that it has sent
 * the response. If no report arrives within this time, the change begins anyway.
 */
const RESPONSE_TIMEOUT_MS = 2_000;

type ChainRequest = Extract<ClusterRequest, { kind: 'new-chain' | 'chain' }>;

interface Change {
  readonly from: Chain;
  readonly to: Chain;
  readonly plans: readonly PlannedNode[];
  readonly isNew: boolean;
  readonly timer: NodeJS.Timeout;
  hasBegun: boolean;
}

interface Hooks {
  /** Returns the nodes that must run after a change, even if they are down now. */
  readonly returningIds: () => readonly string[];
  /** Called when all nodes have stopped. */
  readonly onStopped: () => void;
  /** Called when the nodes run on the other chain, and will not return to the previous one. */
  readonly onArrival: (chain: Chain) => void;
  readonly changed: () => void;
  /** Makes every node announce this text. */
  readonly announce: (text: string) => Promise<void>;
}

/**
 * Switches all nodes of a cluster to another chain, and back to the previous chain if they cannot start on the new one.
 */
export class ChainChange {
  readonly #cluster: Cluster;
  readonly #hooks: Hooks;
  readonly #kept: KeptChains;
  #chains: readonly Chain[];
  /** The current chain. During a change, this is the chain that the nodes are switching to. */
  #current: Chain;
  #change: Change | undefined;
  /** The name of the last chain that the nodes ran on, other than the lesson's. */
  #beforeLesson: string;
  /** The name of the chain that the user has chosen last, perhaps in an earlier cluster. */
  #chosen: string | undefined;
  /** Why the change that was requested last has failed. */
  #problem: string | undefined;

  constructor(cluster: Cluster, hooks: Hooks) {
    this.#cluster = cluster;
    this.#hooks = hooks;
    this.#kept = new KeptChains(
      cluster.plans,
      (text) => cluster.print(text),
      cluster.counterpartDir,
      cluster.directory,
    );
    this.#chains = this.#kept.read();
    const recorded = cluster.containers?.recordedChain;
    this.#current = this.#chainOrFirst(recorded?.name);
    this.#beforeLesson = this.#chainOrFirst(recorded?.beforeLesson).name;
    this.#chosen = this.#kept.readLast();
    // A node has given the lesson's chain to the user while Compose's lab was down.
    if (!this.#current.lesson && this.#current.name !== this.#beforeLesson) this.#stayOnCurrent();
    cluster.replan(this.#kept.plan(this.#current));
    this.#record();
  }

  get isChanging(): boolean {
    return this.#change !== undefined;
  }

  get parentsOfAdded(): [string, ...string[]] {
    return this.#kept.parentsOfAdded(this.#current);
  }

  get chains(): ClusterChain[] {
    return this.#chains.map(({ name, directory, rules, lesson }) => ({
      name,
      isCurrent: name === this.#current.name,
      isStarting: name === this.#current.name && this.isChanging,
      isFirst: directory === undefined,
      wasLast: (name === this.#chosen && name !== this.#beforeLesson) || undefined,
      difficulty: rules.difficulty,
      retargetInterval: rules.retargetInterval,
      targetSpacingSeconds: rules.targetSpacingSeconds,
      coins: rules.coins,
      outbound: rules.outbound,
      lesson: lesson && { ...lesson, returnsTo: this.#chainOrFirst(this.#beforeLesson).name },
      whyReturned: name === this.#current.name ? this.#problem : undefined,
    }));
  }

  /**
   * Validates the request and prepares the change, which `begin` then carries out.
   * @throws ClusterRefusal, CliError, ConfigError
   */
  prepare(request: ChainRequest): void {
    if (this.#change !== undefined) throw chainChanging();
    const isNew = request.kind === 'new-chain';
    if (this.#cluster.hasClass && (isNew || this.#find(request.name).name !== this.#current.name)) throw classRunning();
    this.#cluster.checkAllCanEnd();
    const to = isNew ? this.#kept.create(request.rules, request.lesson) : this.#find(request.name);
    this.#problem = undefined;
    if (to.name === this.#current.name) {
      this.#choose(to);
      return this.#hooks.changed();
    }
    const plans = this.#kept.plan(to);
    this.#chains = this.#kept.read();
    const timer = setTimeout(() => void this.begin(), RESPONSE_TIMEOUT_MS).unref();
    this.#change = { from: this.#current, to, plans, isNew, timer, hasBegun: false };
    this.#current = to;
    this.#hooks.changed();
  }

  /** Carries out the prepared change, at most once. Never rejects. */
  async begin(): Promise<void> {
    const change = this.#change;
    if (change === undefined || change.hasBegun) return;
    change.hasBegun = true;
    clearTimeout(change.timer);
    const { from, to } = change;
    await this.#hooks.announce(`All nodes stop, and start again on the chain ${to.name}`);
    const returning = this.#hooks.returningIds();
    let nodeIds: readonly string[] = [];
    const problem = await this.#cluster.hold(async () => {
      nodeIds = [...new Set([...(await this.#cluster.endAll()), ...returning])];
      this.#hooks.onStopped();
      const before = this.#cluster.currentPlans;
      this.#cluster.removeAdded();
      const found = await this.#start(change.plans, this.#successorsOf(nodeIds));
      if (found !== undefined) await this.#rollBack(change, before, nodeIds);
      return found;
    });
    if (problem === undefined) this.#arrive(change);
    else await untilUpOrDown(this.#cluster, nodeIds);
    this.#change = undefined;
    this.#problem = problem;
    this.#hooks.changed();
    if (problem === undefined) return this.#hooks.announce(`All nodes are on the chain ${to.name}`);
    const isKept = change.isNew && this.#chains.some(({ name }) => name === to.name);
    const keeping = isKept ? `; ${to.name} is kept, with whatever was posted to it` : '';
    await this.#hooks.announce(
      `The nodes are back on the chain ${from.name}, since ${to.name} could not start: ${problem}${keeping}`,
    );
  }

  /** Makes a lesson's chain the user's. */
  keep(name: string): void {
    const chain = this.#chains.find((candidate) => candidate.name === name);
    if (chain?.directory === undefined || !chain.lesson) return;
    keepLessonChain(chain.directory);
    this.#chains = this.#kept.read();
    if (name === this.#current.name) {
      this.#stayOnCurrent();
      this.#record();
    }
    void this.#hooks.announce(`The chain ${name} is now yours, and no lesson deletes it`);
  }

  /** Makes the current chain the one to which lessons return, and offers the former one as the way back. */
  #stayOnCurrent(): void {
    this.#chosen = this.#chainOrFirst(this.#beforeLesson).name;
    this.#beforeLesson = this.#current.name;
    this.#kept.noteLast(this.#current);
  }

  /** Returns the configured nodes among those that were running, or all of them if only added nodes were. */
  #successorsOf(nodeIds: readonly string[]): string[] {
    const configured = this.#cluster.plans.map(({ config }) => config.node.nodeId);
    const running = configured.filter((nodeId) => nodeIds.includes(nodeId));
    return running.length > 0 ? running : configured;
  }

  #arrive({ to, isNew }: Change): void {
    // The return from a lesson is no choice.
    if (to.name !== this.#beforeLesson) this.#choose(to);
    // If the lab ends before this, the nodes return to a chain on which they are known to start.
    this.#record();
    this.#hooks.onArrival(to);
    if (to.lesson && isNew) this.#kept.removeEarlierLessons(to);
    this.#chains = this.#kept.read();
  }

  #choose(chain: Chain): void {
    if (chain.lesson) return;
    this.#beforeLesson = this.#chosen = chain.name;
    this.#kept.noteLast(chain);
  }

  #record(): void {
    const current = { name: this.#current.name, beforeLesson: this.#beforeLesson };
    this.#cluster.containers?.record(current, this.#kept.plan(this.#current), this.#cluster.plans);
  }

  /** The user may have deleted a chain. */
  #chainOrFirst(name: string | undefined): Chain {
    return this.#chains.find((chain) => chain.name === name) ?? this.#kept.first;
  }

  #find(name: string): Chain {
    const chains = this.#kept.read();
    const chain = chains.find((candidate) => candidate.name === name);
    if (chain !== undefined) return chain;
    const names = chains.map((candidate) => candidate.name).join(', ');
    throw new ClusterRefusal('unknown-chain', `there is no chain ${JSON.stringify(name)} here, only ${names}`);
  }

  /**
   * Starts the nodes.
   * @returns undefined on success, or the reason why a node is not running.
   */
  async #start(plans: readonly PlannedNode[], nodeIds: readonly string[]): Promise<string | undefined> {
    try {
      await this.#cluster.startAs(plans, nodeIds);
    } catch (error) {
      return (error as Error).message;
    }
    return whyNotUp(this.#cluster, nodeIds);
  }

  /** @param plans the plans of all nodes on the previous chain, including the added nodes. */
  async #rollBack(change: Change, plans: readonly PlannedNode[], nodeIds: readonly string[]): Promise<void> {
    await this.#cluster.endAll();
    this.#hooks.onStopped();
    this.#current = change.from;
    // A node that has opened the new chain may have acknowledged entries on it.
    const isUnused = !change.plans.some(({ config }) => existsSync(config.node.dataDir));
    if (change.isNew && isUnused) this.#kept.remove(change.to);
    this.#chains = this.#kept.read();
    for (const plan of plans.slice(this.#cluster.plans.length)) this.#cluster.add(plan, { isDown: true });
    for (const nodeId of nodeIds) {
      // Start the nodes one at a time, so that one failure does not keep the other nodes down.
      await this.#cluster.startAs(plans, [nodeId]).catch((error: unknown) => {
        this.#cluster.print(`${nodeId} stays down: ${(error as Error).message}`);
      });
    }
  }
}
