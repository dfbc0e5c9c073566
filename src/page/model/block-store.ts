import { signal } from '@preact/signals';
import { firstHeight } from './branches.js';
import type { TreeBlock } from './tree-block.js';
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

  /** Yields a block and its ancestors, as far as they are known. A run counts as one item. */
  *chainFrom(hash: string): Generator<KnownBlock> {
    for (let at = this.#blocks.get(hash); at !== undefined; at = this.#blocks.get(at.parent)) yield at;
  }

  /** Returns the highest block that the node has stored. */
  highestOf(nodeId: string): KnownBlock | undefined {
    let highest: KnownBlock | undefined;
    for (const block of this.#blocks.values()) {
      const isStored = block.receivedMs.has(nodeId) && block.isOrphan !== true;
      if (isStored && block.height > (highest?.height ?? -1)) highest = block;
    }
    return highest;
  }

  /** Reports whether the chains of these tips all lead down to one block, and no stored block lies below that one. */
  isJoined(tips: readonly string[]): boolean {
    const roots = new Set(tips.flatMap((tip) => [...this.chainFrom(tip)].at(-1) ?? []));
    const [root, other] = roots;
    if (root === undefined || other !== undefined) return root === undefined;
    return this.all().every((block) => block.isOrphan === true || block.height >= firstHeight(root));
  }

  /** Withdraws what these nodes have reported. Only the other nodes' blocks and their ancestors remain. */
  forget(nodeIds: readonly string[]): void {
    const kept = new Set<string>();
    for (const block of this.all()) {
      const receivedMs = new Map([...block.receivedMs].filter(([nodeId]) => !nodeIds.includes(nodeId)));
      this.#blocks.set(block.hash, { ...block, receivedMs });
      if (receivedMs.size === 0) continue;
      for (const { hash } of this.chainFrom(block.hash)) {
        if (kept.has(hash)) break;
        kept.add(hash);
      }
    }
    for (const hash of this.#blocks.keys()) if (!kept.has(hash)) this.#blocks.delete(hash);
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
    const reported = this.all()
      .filter(({ receivedMs, isOrphan }) => receivedMs.has(nodeId) && isOrphan !== true)
      .sort((a, b) => b.height - a.height);
    for (const block of forks.blocks) this.#put(block, nodeId);
    const active = new Map(
      forks.blocks.filter(({ status }) => status === 'active').map((block) => [block.height, block]),
    );
    for (const { from, to } of forks.runs) {
      // A run is stored under the hash of its last block, which is the `previousHash` of the block above the run.
      const hash = active.get(to + 1)?.previousHash;
      if (hash === undefined) continue;
      // The node has only one block at each height of a run, so the run continues what it has reported there before.
      const known = reported.find(({ height }) => height >= from && height < to);
      const parent = known?.hash ?? active.get(from - 1)?.hash ?? `below ${from}`;
      this.#putRun(hash, parent, known === undefined ? from : known.height + 1, to);
    }
    this.version.value++;
  }

  /**
   * Replaces runs with individual blocks, as far as these reach.
   * @param blocks consecutive blocks of the chain that ends at `tip`, in ascending order.
   */
  open(tip: string, blocks: readonly ForkBlock[], nodeId: string): void {
    const [first, last] = [blocks[0], blocks.at(-1)];
    const chain = [...this.chainFrom(tip)];
    const oldest = chain.at(-1);
    if (first === undefined || last === undefined || oldest === undefined) return;
    // The first snapshot of a very long chain does not reach down to the genesis block.
    const end = firstHeight(oldest) - 1;
    if (first.height <= end) chain.push(this.#putRun(oldest.parent, '', 0, end));
    for (const run of chain) {
      const from = firstHeight(run);
      if (run.run === undefined || run.height < first.height || from > last.height) continue;
      this.#blocks.delete(run.hash);
      if (from < first.height) this.#putRun(first.previousHash, run.parent, from, first.height - 1);
      if (run.height > last.height) this.#putRun(run.hash, last.hash, last.height + 1, run.height);
    }
    for (const block of blocks) this.#put(block, nodeId);
    const above = chain.find((block) => firstHeight(block) === last.height + 1);
    if (above?.run !== undefined) this.#blocks.set(above.hash, { ...above, parent: last.hash });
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

  /**
   * Returns the runs that seem to begin at a fork, the longest first. Nodes fold different heights, so the branch
   * beside such a run may consist of the run's own blocks.
   */
  runsAtForks(): KnownBlock[] {
    const siblings = Map.groupBy(this.#blocks.values(), ({ parent }) => parent);
    const runs = [...siblings.values()].flatMap((same) => (same.length > 1 ? same.filter(({ run }) => run) : []));
    return runs.sort((a, b) => (b.run ?? 0) - (a.run ?? 0));
  }

  parentOf(hash: string): string | undefined {
    const block = this.#blocks.get(hash);
    // A run summarises consecutive blocks under the hash of the last one. That block's parent is inside the run, and is
    // therefore unknown.
    return block?.run === undefined ? block?.parent : undefined;
  }

  /** If the store has an item with this hash, only a shorter run that continues a known block replaces it. */
  #putRun(hash: string, parent: string, from: number, to: number): KnownBlock {
    const known = this.#blocks.get(hash);
    if (known !== undefined && (firstHeight(known) >= from || !this.#blocks.has(parent))) return known;
    const place = { hash, parent, height: to, run: to - from + 1 };
    const run = { ...place, miner: '', entries: 0, chainWork: undefined, receivedMs: new Map<string, number>() };
    this.#blocks.set(hash, run);
    return run;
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
      payments: block.payments ?? known?.payments,
      chainWork: block.chainWork ?? known?.chainWork,
      receivedMs,
      isOrphan,
    });
  }
}
