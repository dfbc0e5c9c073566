import type { Forks, TreeBlock } from '../../client/answers.js';

/** When the tree has more blocks than this, the lowest are pruned. */
const MAX_BLOCKS = 6_000;
const KEPT_HEIGHTS = 2_000;

interface SideBranch {
  /** Height of the last block that the branch and the chain share. */
  readonly forkHeight: number;
  readonly length: number;
  readonly end: TreeBlock;
  readonly hashes: ReadonlySet<string>;
}

/** All blocks that any of the nodes has reported. */
export class BlockTree {
  readonly #blocks = new Map<string, TreeBlock>();

  get(hash: string): TreeBlock | undefined {
    return this.#blocks.get(hash);
  }

  parentOf(hash: string): string | undefined {
    return this.#blocks.get(hash)?.previousHash;
  }

  add(block: TreeBlock): void {
    const known = this.#blocks.get(block.hash);
    // One node may report a block as an orphan while another node has its parent. Prefer the report in which the block
    // is not an orphan, and keep the earliest arrival time.
    const isBetter = known === undefined || known.status === 'orphan';
    const receivedMs = Math.min(block.receivedMs, known?.receivedMs ?? Infinity);
    this.#blocks.set(block.hash, { ...(isBetter ? block : known), receivedMs });
    if (this.#blocks.size > MAX_BLOCKS) this.#prune();
  }

  addForks({ blocks }: Forks): void {
    for (const block of blocks) this.add(block);
  }

  newest(): TreeBlock[] {
    return [...this.#blocks.values()].sort((a, b) => b.height - a.height || b.receivedMs - a.receivedMs);
  }

  /** Returns the hashes of the known blocks of the chain that ends at `tip`, down to `minHeight`. */
  chainOf(tip: string, minHeight: number): Set<string> {
    const hashes = new Set<string>();
    for (let at = this.get(tip); at !== undefined && at.height >= minHeight; at = this.get(at.previousHash)) {
      hashes.add(at.hash);
    }
    return hashes;
  }

  /** Returns the branches that fork off the chain that ends at `tip`, highest branch first. */
  sideBranches(tip: string): SideBranch[] {
    const main = this.chainOf(tip, 0);
    const parents = new Set([...this.#blocks.values()].map(({ previousHash }) => previousHash));
    const ends = [...this.#blocks.values()].filter(({ hash }) => !main.has(hash) && !parents.has(hash));
    return ends
      .flatMap((end) => this.#branchTo(end, main))
      .sort((a, b) => b.end.height - a.end.height || b.forkHeight - a.forkHeight);
  }

  #branchTo(end: TreeBlock, main: ReadonlySet<string>): SideBranch[] {
    const hashes = new Set<string>();
    let at: TreeBlock | undefined = end;
    for (; at !== undefined && !main.has(at.hash); at = this.get(at.previousHash)) hashes.add(at.hash);
    // Omit a branch that does not connect to the chain. Such a branch either begins with an orphan, or forks below the
    // lowest known block.
    return at === undefined ? [] : [{ forkHeight: at.height, length: hashes.size, end, hashes }];
  }

  #prune(): void {
    const minHeight = Math.max(...[...this.#blocks.values()].map(({ height }) => height)) - KEPT_HEIGHTS;
    for (const [hash, { height }] of this.#blocks) if (height < minHeight) this.#blocks.delete(hash);
  }
}
