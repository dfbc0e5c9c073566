// Sets and lifts the lab's block limits at random, through partitions, reindexes and restarts with and without the lab.
// What each node may follow is worked out here from the requests alone, so that a fault in the node's judge cannot hide
// itself.
import type { BlockNode } from '../../src/consensus/block-tree.js';
import type { Hash } from '../../src/consensus/codec.js';
import { TooFewTransactionsError } from '../../src/node/core/miner/scheduling/min-transactions-wait.js';
import type { Node } from '../../src/node/node.js';
import { LabService } from '../../src/playground/lab/in-node/lab.service.js';
import { planLimit, type Limit, type LimitWish } from '../../src/playground/lab/plan-limit.js';
import type { SimNetwork } from '../support/sim-network.js';
import { CoinNetwork, WITH_COINS } from './coins/network.js';
import { deal, grow, type Scenario, type Stage } from './scenario.js';

const STEPS = 50;
const LARGEST_LIMIT = 3;
const AGREEMENT_MS = 240_000;
const MAX_LATENCY_MS = 800;

/** What a node demands of the number of entries in a block. */
interface Demands {
  readonly small?: { readonly max: number; readonly from: number; readonly below: number } | undefined;
  readonly large?: { readonly above: number; readonly at: number };
}

const nameOf = (node: Node): string => node.config.node.nodeId;
const hasLab = (node: Node): boolean => node.config.lab.enabled;

/** Changes the nodes' limits, and records a violation whenever a node's tip does not agree with its limit. */
class Referee {
  readonly #demands = new Map<string, Demands>();
  /** The number of entries in each block that any node has stored, by hash. */
  readonly #counts = new Map<string, number>();
  /** The node that acknowledged each entry and payment. */
  readonly acknowledged = new Map<Hash, string>();
  /** The last time at which each pair of nodes was seen to be separated by a silent partition. */
  readonly #silentAtMs = new Map<string, number>();

  constructor(private readonly net: SimNetwork) {
    net.startWatchers.push((node) => this.#watch(node));
  }

  /** Lifts the node's limit if `limit` is undefined. */
  setLimit(node: Node, limit: Limit | undefined): void {
    if (!hasLab(node)) return;
    const name = nameOf(node);
    this.net.note(`limit ${name} ${JSON.stringify(limit ?? 'off')}`);
    this.#demands.set(name, demandsOf(limit, this.#demands.get(name)));
    if (limit !== undefined) this.net.forgetWork(name);
    const { tip } = node.chain;
    // Without a cluster, the limit applies before the call returns.
    void node.app.get(LabService).change({ kind: 'limit', nodes: 'all', limit: limit ?? null });
    if (node.chain.tip !== tip) this.net.count(`tips moved by ${limit === undefined ? 'lifting' : 'setting'} a limit`);
    this.checkChoice(node);
  }

  /** The tip must be allowed, and no stored block that is allowed may have more work. */
  checkChoice(node: Node): void {
    this.#checkTip(node);
    for (const hash of this.#counts.keys()) {
      const block = node.chain.node(hash);
      if (block === undefined || block.chainWork <= node.chain.tip.chainWork) continue;
      const forbidden = this.#findForbidden(node, block);
      if (forbidden === undefined) this.net.violations.push(`${nameOf(node)} ignores the better block ${block.height}`);
    }
  }

  /** Whatever a node has acknowledged must be mined or pending there. A payment may also be recorded as dropped. */
  checkNothingLost(node: Node): void {
    const { chain, mempool } = node;
    for (const [id, name] of this.acknowledged) {
      if (name !== nameOf(node)) continue;
      if (chain.entries.blockOf(id) ?? mempool.find(id) ?? mempool.drops.paymentOf(id)) continue;
      this.net.violations.push(`${name} has lost ${this.net.acknowledged.has(id) ? 'the entry' : 'the payment'} ${id}`);
    }
  }

  /** Call this before anything that may end a silent partition. */
  noteSilentLinks(): void {
    const { clock, dead, net: links, nodes } = this.net;
    if (!links.isSilent) return;
    // The partition also hides that a node has stopped.
    const names = [...nodes.map(nameOf), ...dead];
    for (const one of names) {
      for (const other of names) {
        if (!links.isLinked(one, other)) this.#silentAtMs.set(`${one} ${other}`, clock.monotonicMs());
      }
    }
  }

  /** A peer behind a silent partition looks like one that stalls, until a round trip after the partition has ended. */
  #isSilenced(name: string, peer: string): boolean {
    this.noteSilentLinks();
    const silentAtMs = this.#silentAtMs.get(`${name} ${peer}`) ?? -Infinity;
    return this.net.clock.monotonicMs() <= silentAtMs + 2 * MAX_LATENCY_MS;
  }

  #watch(node: Node): void {
    const { net } = this;
    this.#demands.delete(nameOf(node));
    node.chain.events.on('tip', ({ arrived }) => {
      for (const { hash, transactions } of arrived.values()) this.#counts.set(hash, transactions.length - 1);
      this.#checkTip(node);
    });
    node.chain.events.on('block', ({ block: { hash, transactions } }) => {
      this.#counts.set(hash, transactions.length - 1);
      const block = node.chain.node(hash)!;
      if (this.#findForbidden(node, block)?.hash !== hash) return;
      const isBreakAway = this.#demands.get(nameOf(node))?.large?.at === block.height;
      net.count(`blocks refused as too ${isBreakAway ? 'small' : 'large'}`);
    });
    node.peers.events.on('penalised', ({ nodeId, code }) => {
      if (code === 'stalling' && this.#isSilenced(nameOf(node), nodeId)) return;
      net.violations.push(`${nameOf(node)} has penalised ${nodeId} for ${code}`);
    });
  }

  #checkTip(node: Node): void {
    const block = this.#findForbidden(node, node.chain.tip);
    if (block !== undefined) this.net.violations.push(`${nameOf(node)} follows the forbidden block ${block.height}`);
  }

  #findForbidden(node: Node, end: BlockNode): BlockNode | undefined {
    const { small, large } = this.#demands.get(nameOf(node)) ?? {};
    let first: BlockNode | undefined;
    for (let block = end; block.parent !== undefined; block = block.parent) {
      const [{ height }, count] = [block, this.#counts.get(block.hash)!];
      if (small !== undefined && height >= small.from && height < small.below && count > small.max) first = block;
      if (large?.at === height && count <= large.above) first = block;
    }
    return first;
  }
}

function demandsOf(limit: Limit | undefined, { small }: Demands = {}): Demands {
  if (limit === undefined) return {};
  const { max, fromHeight, breakAway } = limit;
  if (!breakAway) return { small: { max, from: fromHeight, below: Infinity } };
  return {
    small: small && { ...small, below: Math.min(small.below, fromHeight) },
    large: { above: max, at: fromHeight },
  };
}

interface Turn extends Stage {
  readonly referee: Referee;
  /** A running node, chosen at random. */
  readonly node: Node;
  readonly step: number;
}

/** Does what `minichain lab limit` does. */
function limitNodes({ net, referee }: Turn, chosen: readonly Node[], wish: LimitWish): void {
  const nodes = net.nodes.filter(hasLab).map((node) => ({
    nodeId: nameOf(node),
    height: node.chain.tip.height,
    limit: node.app.get(LabService).view().limit,
  }));
  const plan = planLimit(chosen.filter(hasLab).map(nameOf), wish, nodes);
  if (plan.kind === 'ready') for (const node of chosen) referee.setLimit(node, plan.limit);
}

function softFork(turn: Turn): void {
  const { net, dice, node } = turn;
  const chosen = net.nodes.filter((other) => other === node || dice.next() < 0.4);
  limitNodes(turn, chosen, { max: 1 + dice.below(LARGEST_LIMIT) });
}

function hardFork(turn: Turn): void {
  const max = 1 + turn.dice.below(LARGEST_LIMIT);
  limitNodes(turn, turn.net.nodes, { max });
  limitNodes(turn, [turn.node], { max, breakAway: true });
}

/** The route accepts any height, so a limit may forbid blocks that the node already follows. */
function backdate({ dice, node, referee }: Turn): void {
  const fromHeight = Math.max(1, node.chain.tip.height - dice.below(6));
  referee.setLimit(node, { max: 1 + dice.below(LARGEST_LIMIT), fromHeight, breakAway: dice.next() < 0.3 });
}

/** The node's wallet pays the shop, if it has a mature reward. */
async function pay({ net, node, referee }: Turn): Promise<void> {
  const [coins, name] = [new CoinNetwork(net), nameOf(node)];
  if (node.mempool.isReconciling || coins.spendable(name, name).length === 0) return;
  const payment = coins.prepare(name, [name, 'shop', 1]);
  if ((await coins.post(name, payment)) === undefined) referee.acknowledged.set(payment.id, name);
}

async function postAndMine(turn: Turn, maxBlocks = 3): Promise<void> {
  const { net, dice, node, referee, step } = turn;
  for (let left = dice.below(2 * LARGEST_LIMIT); left > 0; left--) {
    referee.acknowledged.set(await net.post(nameOf(node), `entry ${step}.${left}`), nameOf(node));
  }
  if (dice.next() < 0.5) await pay(turn);
  try {
    await net.mine(nameOf(node), 1 + dice.below(maxBlocks));
  } catch (error) {
    if (!(error instanceof TooFewTransactionsError)) throw error;
    net.count('blocks that lacked entries');
  }
}

function endNode({ net, dice, node }: Turn): Promise<void> | undefined {
  if (net.dead.length > 0) return undefined;
  return dice.next() < 0.5 ? net.kill(nameOf(node)) : net.stop(nameOf(node));
}

/** The steps that end a limit prefer a node that refuses a branch, because only its tip may move. */
function strictest({ net, node }: Turn): Node {
  return net.nodes.find(({ chain }) => chain.branches.own.refusedBranch([]) !== undefined) ?? node;
}

/** The node mines a last time, and restarts. Its peers could hide a loss, so it is checked at once. */
async function restartNode(turn: Turn, isReindexed: boolean): Promise<void> {
  const { net, dice, referee } = turn;
  const node = strictest(turn);
  const name = nameOf(node);
  await postAndMine({ ...turn, node }, 1);
  const { hash } = net.node(name).chain.tip;
  await (isReindexed ? net.reindex(name) : net.stop(name));
  const isLabOn = dice.next() < 0.5;
  const restarted = await net.restart(name, { LAB_ENABLED: String(isLabOn) });
  if (!restarted.chain.isActive(restarted.chain.node(hash)!)) {
    net.count(`blocks undone by ${isReindexed ? 'a reindex' : `a start ${isLabOn ? 'with' : 'without'} the lab`}`);
  }
  referee.checkChoice(restarted);
  referee.checkNothingLost(restarted);
}

const ACTS: readonly (readonly [weight: number, act: (turn: Turn) => unknown])[] = [
  [40, postAndMine],
  [16, softFork],
  [5, hardFork],
  [4, backdate],
  [6, (turn) => turn.referee.setLimit(strictest(turn), undefined)],
  [4, ({ net, dice, names }) => net.partition(...deal(dice, names, 2))],
  [2, ({ net, dice, names }) => net.partitionSilently(...deal(dice, names, 2))],
  [9, ({ net }) => net.heal()],
  [4, ({ net, dice }) => net.setConditions({ latencyMs: [1, 1 + dice.below(MAX_LATENCY_MS)] })],
  [5, endNode],
  [6, (turn) => restartNode(turn, true)],
  [5, (turn) => restartNode(turn, false)],
  [9, ({ net }) => (net.dead.length > 0 ? net.restart(net.dead[0]!) : undefined)],
];
const WEIGHTED_ACTS = ACTS.flatMap(([weight, act]) => Array.from({ length: weight }, () => act));

export const limits: Scenario = {
  name: 'limits',
  nodes: 4,
  settings: { ...WITH_COINS, LAB_ENABLED: 'true' },
  async run(stage) {
    const { net, dice, names } = stage;
    const referee = new Referee(net);
    await grow(stage, names, () => ({ isDurable: true, autoMine: net.seed % 3 === 0 }));
    await net.meshed();
    for (let step = 0; step < STEPS && net.violations.length === 0; step++) {
      await dice.pick(WEIGHTED_ACTS)({ ...stage, referee, node: dice.pick(net.nodes), step });
      // The short pauses let a limit change while blocks and headers are on their way.
      await net.pass(dice.below(dice.pick([50, 1_000, 15_000])));
      referee.noteSilentLinks();
      for (const node of net.nodes) {
        referee.checkChoice(node);
        referee.checkNothingLost(node);
      }
    }
    if (net.violations.length > 0) throw new Error(net.violations[0]);

    for (const node of net.nodes) referee.setLimit(node, undefined);
    for (const name of net.dead) await net.restart(name);
    net.heal();
    // Only a tie may be left, which the next block ends.
    const hasEqualWork = (): boolean => new Set(net.nodes.map(({ chain }) => chain.tip.chainWork)).size === 1;
    await net.until('all tips have the same work', hasEqualWork, AGREEMENT_MS);
    await net.mine(dice.pick(names), 1);
  },
};
