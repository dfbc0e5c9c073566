import type { Registry } from 'prom-client';
import { REGISTRY } from '../../../src/node/base/common/injection-keys.js';
import type { Hash } from '../../../src/consensus/codec.js';
import { GOOD_LINK } from '../../../src/playground/simulation/memory-network.js';
import { postAll } from '../../support/post-all.js';
import type { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import { SimNetwork } from '../../support/sim-network.js';
import { latencyMs, regionOf } from './world.js';

const IDLE_MS = 60_000;
const TRAVEL_MS = 1_500;
const ENTRIES = 20;
const ENTRY_BYTES = 100;

export interface Propagation {
  /** For each block, the delays of all nodes in ascending order, measured from when the miner stored the block. */
  readonly delaysMs: readonly (readonly number[])[];
  /** Bytes per second that an idle node sends. */
  readonly idleBytesPerSecond: number;
  /** Bytes that a node sends for one block of 20 entries, including the gossip of those entries. */
  readonly bytesPerBlock: number;
}

/** Complete nodes with worldwide latencies, running on virtual time. Only their computation time is not simulated. */
export class WorldwideSimulation {
  readonly #net: SimNetwork;
  readonly #random: SeededRandom;
  readonly #names: string[] = [];
  /** For each block, the times at which the nodes stored it. */
  readonly #arrivals = new Map<Hash, number[]>();

  private constructor(seed: number) {
    this.#net = new SimNetwork({ seed });
    this.#random = this.#net.random.fork();
  }

  /** Starts `size` nodes, and resolves when they have discovered each other. */
  static async start(size: number, seed: number): Promise<WorldwideSimulation> {
    const network = new WorldwideSimulation(seed);
    for (let index = 0; index < size; index++) await network.#add(index);
    await network.#net.pass(IDLE_MS);
    return network;
  }

  /** Median number of sessions per node. */
  get sessions(): number {
    const counts = this.#net.nodes.map(({ peers }) => peers.views.summary().connected).sort((a, b) => a - b);
    return counts[Math.floor(counts.length / 2)]!;
  }

  /** Mines blocks on random nodes, one at a time. Each block reaches all nodes before the next is mined. */
  async propagate(blocks: number): Promise<Propagation> {
    const { clock } = this.#net;
    const idleFrom = await this.#sentBytes();
    await this.#net.pass(IDLE_MS);
    const idleBytesPerMs = ((await this.#sentBytes()) - idleFrom) / IDLE_MS;
    const [fromBytes, fromMs] = [await this.#sentBytes(), clock.monotonicMs()];
    const delaysMs: number[][] = [];
    for (let block = 0; block < blocks; block++) {
      const miner = this.#random.pick(this.#names);
      const entries = Array.from({ length: ENTRIES }, (_, index) => `${block} ${index} `.padEnd(ENTRY_BYTES, 'x'));
      await clock.during(
        'entries are stored',
        postAll(this.#net.node(this.#random.pick(this.#names)).mempool, entries),
      );
      await this.#net.pass(TRAVEL_MS);
      const [mined] = await this.#net.mine(miner, 1);
      await this.#net.pass(TRAVEL_MS);
      const times = this.#arrivals.get(mined!.hash)!;
      if (times.length !== this.#names.length) throw new Error(`only ${times.length} nodes have the block`);
      delaysMs.push(times.map((atMs) => atMs - times[0]!));
    }
    const tookMs = clock.monotonicMs() - fromMs;
    const bytes = (await this.#sentBytes()) - fromBytes - tookMs * idleBytesPerMs;
    return {
      delaysMs,
      idleBytesPerSecond: (idleBytesPerMs * 1000) / this.#names.length,
      bytesPerBlock: bytes / blocks / this.#names.length,
    };
  }

  /**
   * Mines on all nodes with equal hash power, one block every `intervalMs` on average.
   * @returns the fraction of blocks that became stale.
   */
  async forkRate(blocks: number, intervalMs: number): Promise<number> {
    const { chain } = this.#net.nodes[0]!;
    const from = chain.tip.height;
    for (let block = 0; block < blocks; block++) {
      await this.#net.pass(Math.round(-Math.log(1 - this.#random.next()) * intervalMs));
      void this.#net.node(this.#random.pick(this.#names)).miner.mine(1);
    }
    await this.#net.pass(TRAVEL_MS);
    return 1 - (chain.tip.height - from) / blocks;
  }

  close(): Promise<void> {
    return this.#net.close();
  }

  async #add(index: number): Promise<void> {
    const name = `n${index}`;
    for (const [other, otherName] of this.#names.entries()) {
      this.#net.net.setLink(name, otherName, { ...GOOD_LINK, latencyMs: latencyMs(regionOf(index), regionOf(other)) });
    }
    const known = this.#names.length === 0 ? [] : [this.#names[0]!, this.#random.pick(this.#names)];
    const { chain } = await this.#net.add(name, { bootstrap: [...new Set(known)] });
    this.#names.push(name);
    chain.events.on('block', ({ block: { hash } }) => {
      const times = this.#arrivals.get(hash) ?? [];
      times.push(this.#net.clock.monotonicMs());
      this.#arrivals.set(hash, times);
    });
  }

  /** Returns the total bytes that all nodes have sent since they started. */
  async #sentBytes(): Promise<number> {
    let sum = 0;
    for (const { app } of this.#net.nodes) {
      const metric = app.get<Registry>(REGISTRY).getSingleMetric('minichain_peer_message_bytes_total')!;
      const { values } = await metric.get();
      for (const { labels, value } of values) if (labels['direction'] === 'sent') sum += value;
    }
    return sum;
  }
}
