import { signal } from '@preact/signals';
import type { TreeBlock } from '../tree/tree-block.js';
import type { ForkBlock, Forks } from './wire.js';

/** A block that at least one node of the network has. */
export interface KnownBlock extends TreeBlock {
  /** Total work of the chain up to this block, as 64 hex digits. Undefined for orphans. */
  readonly chainWork: string | undefined;
  /** When each node received the block, keyed by node id, in milliseconds since the epoch by that node's clock. */
  readonly receivedMs: ReadonlyMap<string, number>;
}

/** All blocks that any node has reported to the page. */
export class BlockStore {
  readonly #blocks = new Map<string, KnownBlock>();
  /** Incremented whenever the store changes. */
  readonly version = signal(0);

  get(hash: string): KnownBlock | undefined {
    return this.#blocks.get(hash);
  }

  all(): readonly KnownBlock[] {
    return [...this.#blocks.values()];
  }

  get size(): number {
    return this.#blocks.size;
  }

  add(block: ForkBlock, nodeId: string): void {
    this.#put(block, nodeId);
    this.version.value++;
  }

  /** Removes all blocks. Used when the node now serves an entirely different chain. */
  clear(): void {
    this.#blocks.clear();
    this.version.value++;
  }

  /**
   * Adds the blocks and runs of a node's GET /forks response. A run is a single item that summarises consecutive
   * blocks.
   */
  addForks(forks: Forks, nodeId: string): void {
    for (const block of forks.blocks) this.#put(block, nodeId);
    const active = new Map(
      forks.blocks.filter(({ status }) => status === 'active').map((block) => [block.height, block]),
    );
    for (const { from, to, count } of forks.runs) {
      // A run is stored under the hash of its last block, which is the `previousHash` of the block above the run. The
      // run's parent is the block below the run.
      const hash = active.get(to + 1)?.previousHash;
      const parent = active.get(from - 1)?.hash;
      if (hash === undefined || this.#blocks.has(hash)) continue;
      const run = { hash, parent: parent ?? `below ${from}`, height: to, run: count, miner: '', entries: 0 };
      this.#blocks.set(hash, { ...run, chainWork: undefined, receivedMs: new Map() });
    }
    this.version.value++;
  }

  /**
   * Replaces the newest part of a run with its individual blocks.
   * @param rest the heights that remain collapsed in the run.
   */
  openRun(
    hash: string,
    blocks: readonly ForkBlock[],
    nodeId: string,
    rest: { from: number; to: number } | undefined,
  ): void {
    const run = this.#blocks.get(hash);
    const lowest = blocks[0]?.previousHash;
    if (run?.run === undefined || lowest === undefined) return;
    this.#blocks.delete(hash);
    if (rest !== undefined) {
      this.#blocks.set(lowest, { ...run, hash: lowest, height: rest.to, run: rest.to - rest.from + 1 });
    }
    for (const block of blocks) this.#put(block, nodeId);
    this.version.value++;
  }

  /**
   * Returns, for each node, how many milliseconds later than the first node it received the block. The map is sorted
   * earliest first. It is empty for the genesis block, which no node receives from a peer.
   */
  delays(hash: string): ReadonlyMap<string, number> {
    const { height = 0, receivedMs } = this.#blocks.get(hash) ?? {};
    const arrivals = height === 0 ? [] : [...receivedMs!].sort(([, a], [, b]) => a - b);
    return new Map(arrivals.map(([nodeId, ms]) => [nodeId, ms - arrivals[0]![1]]));
  }

  parentOf(hash: string): string | undefined {
    const block = this.#blocks.get(hash);
    // A run summarises consecutive blocks under the hash of the last one. That block's parent is inside the run, and is
    // therefore unknown.
    return block?.run === undefined ? block?.parent : undefined;
  }

  #put(block: ForkBlock, nodeId: string): void {
    const known = this.#blocks.get(block.hash);
    const receivedMs = new Map(known?.receivedMs).set(nodeId, block.receivedMs);
    const isOrphan = block.status === 'orphan' && (known === undefined || known.isOrphan === true);
    this.#blocks.set(block.hash, {
      hash: block.hash,
      parent: block.previousHash,
      height: block.height,
      miner: block.miner ?? known?.miner ?? '',
      entries: block.entries ?? known?.entries ?? 0,
      chainWork: block.chainWork ?? known?.chainWork,
      receivedMs,
      isOrphan,
    });
  }
}
