// Real nodes in one thread, on virtual time. Only three things are modelled: the clock, the links, and who finds the
// next block when. The winner's own miner then builds that block, and every node validates and stores it.
import { pino } from 'pino';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { parseConfig } from '../../../node/base/config/load-config.js';
import { useLibsodium } from '../../../node/base/signatures/libsodium.js';
import { startCoreNode, type CoreNode as Node } from '../../../node/core-node.js';
import { GOOD_LINK, MemoryNetwork, type LinkConditions } from '../../simulation/memory-network.js';
import { SeededRandom } from '../../simulation/seeded-random.js';
import { VirtualClock } from '../../simulation/virtual-clock.js';

const SETTLE_LIMIT_MS = 600_000;

type Settings = Readonly<Record<string, string | number | boolean>>;

interface TestbedOptions {
  readonly seed: number;
  /**
   * What happens between two blocks, once the nodes agree and no message is under way:
   * - `skip`: the nodes' clocks do not advance, so that the time costs nothing.
   * - `sleep`: only their wall clocks move on, as on a suspended machine. Block times are then true.
   * - `run`: all their timers and heartbeats run, as in a real network.
   */
  readonly idle: 'skip' | 'sleep' | 'run';
  /** For all nodes, named like the environment variables without `MINICHAIN_`. */
  readonly settings?: Settings;
}

export const linkOf = (lowMs: number, highMs = lowMs): LinkConditions => ({ ...GOOD_LINK, latencyMs: [lowMs, highMs] });

export class Testbed implements AsyncDisposable {
  readonly clock = new VirtualClock();
  readonly net: MemoryNetwork;
  readonly nodes: Node[] = [];
  /** Decides only the mining. The same seed thus gives the same finders, whatever the links and the nodes draw. */
  readonly luck: SeededRandom;
  /** Runs between two events whenever it is due. No virtual time passes meanwhile. */
  interrupt: { isDue(): boolean; run(): Promise<void> } | undefined;
  readonly #random: SeededRandom;
  readonly #options: TestbedOptions;
  readonly #faults: string[] = [];
  #skippedMs = 0;

  constructor(options: TestbedOptions) {
    useLibsodium();
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    this.luck = this.#random.fork();
    this.net = new MemoryNetwork(this.clock, this.#random.fork());
  }

  /** The experiment's time, which includes what the nodes have skipped. */
  get nowMs(): number {
    return this.clock.monotonicMs() + this.#skippedMs;
  }

  async add(name: string, bootstrap: readonly string[] = []): Promise<Node> {
    const { idle } = this.#options;
    const settings: Settings = {
      NODE_NODE_ID: name,
      NODE_DATA_DIR: ':memory:',
      NODE_ADVERTISED_ADDRESS: `${name}:9000`,
      NETWORK_BOOTSTRAP_NODES: bootstrap.map((other) => `${other}:9000`).join(),
      BLOCKCHAIN_DIFFICULTY: 0,
      BLOCKCHAIN_AUTO_MINE: false,
      // Skipped time does not reach the headers, which then seem to follow each other within a second.
      BLOCKCHAIN_FAST_BLOCKS: idle === 'skip',
      ...(idle !== 'run' && { NETWORK_HEARTBEAT_SECONDS: 3_600 }),
      ...this.#options.settings,
    };
    const env = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`MINICHAIN_${key}`, `${value}`]));
    const config = parseConfig({ env });
    const write = (line: string): void => void this.#faults.push(line);
    const node = await startCoreNode(
      { ...config, blockchain: { ...config.blockchain, threads: 0 } },
      {
        clock: this.clock,
        random: this.#random.fork(),
        dialer: this.net.dialerOf(name),
        grpcServer: false,
        logger: pino({ level: 'error' }, { write }),
      },
    );
    this.net.listen(`${name}:9000`, (channel) => node.peers.acceptInbound(channel));
    this.nodes.push(node);
    return node;
  }

  /** Adds nodes that know only the first one, and lets them find each other. */
  async addAll(names: readonly string[]): Promise<Node[]> {
    for (const name of names) await this.add(name, name === names[0] ? [] : [names[0]!]);
    await this.clock.advance(5_000);
    return this.nodes;
  }

  /**
   * Lets time pass until the next block is due, and returns its finder. Mining has no memory, so this one draw equals a
   * separate search by each miner.
   * @param perMs how many blocks each miner finds in a millisecond.
   */
  async nextFinder(perMs: readonly number[]): Promise<number> {
    const total = perMs.reduce((sum, rate) => sum + rate);
    await this.#pass(Math.round(-Math.log(1 - this.luck.next()) / total));
    let lot = this.luck.next() * total;
    const finder = perMs.findIndex((rate) => (lot -= rate) < 0);
    return finder < 0 ? perMs.length - 1 : finder;
  }

  async mine(node: Node, to?: Buffer): Promise<BlockNode> {
    const [block] = await this.clock.during('a node mines', node.miner.mine(1, undefined, [], to));
    return block!;
  }

  async #pass(durationMs: number): Promise<void> {
    const { idle } = this.#options;
    const leftMs = await this.#runUntil(durationMs, () => idle !== 'run' && this.#isQuiet);
    this.#skippedMs += leftMs;
    if (idle === 'sleep') this.clock.jumpWall(leftMs);
  }

  /** Lets time pass without mining, until every node has heard of every published block. */
  async settle(): Promise<void> {
    if ((await this.#runUntil(SETTLE_LIMIT_MS, () => this.#isQuiet)) === 0) throw new Error('the nodes do not settle');
  }

  async #runUntil(durationMs: number, isDone: () => boolean): Promise<number> {
    for (let leftMs = durationMs; ;) {
      leftMs = await this.clock.advanceUntil(leftMs, () => this.interrupt?.isDue() === true || isDone());
      if (this.interrupt?.isDue() !== true) return leftMs;
      await this.interrupt.run();
    }
  }

  get #isQuiet(): boolean {
    if (this.net.inFlight > 0) return false;
    const { chainWork } = this.nodes[0]!.chain.tip;
    return this.nodes.every(({ chain }) => chain.tip.chainWork === chainWork) && !this.clock.hasDueTask;
  }

  /** @throws Error if a node has logged a fault, because the results cannot be trusted then. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.nodes) await node.close();
    if (this.#faults.length > 0) throw new Error(`a node has failed: ${this.#faults[0]}`);
  }
}
