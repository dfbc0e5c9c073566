import type { ChainPage } from '../../client/answers.js';
import { forkHeight } from '../../common/chain-words/network-sentence.js';

/**
 * Number of blocks in the first page that a poll requests. It is small, because most polls find only a few new blocks.
 */
const FIRST_BLOCKS = 20;
const MAX_PAGE_BLOCKS = 1_000;

export interface SeenBlock {
  readonly hash: string;
  readonly height: number;
  readonly parent: string;
  /** Number of leading zero hex digits that the block's hash required. */
  readonly difficulty: number;
  /** Texts of the block's entries, in order. */
  readonly texts: readonly string[];
}

type FetchPage = (query: { readonly from?: number; readonly limit: number }) => Promise<ChainPage>;

/** The observed chains of all nodes: each node's last seen tip and the blocks that lead to it. */
export class Chains {
  readonly #blocks = new Map<string, SeenBlock>();
  readonly #tips = new Map<string, SeenBlock>();
  /**
   * Number of blocks that each node disconnected in its last reorganisation. `acknowledge` removes a node's entry, so
   * that each reorganisation is reported only once.
   */
  readonly #undone = new Map<string, number>();

  /** Fetches the node's new blocks and returns its current tip. */
  async fetchTip(nodeId: string, fetchPage: FetchPage): Promise<SeenBlock> {
    const newest = await fetchPage({ limit: FIRST_BLOCKS });
    for (let page = newest; ;) {
      for (const { hash, index, previousHash, difficulty, transactions } of page.blocks) {
        const texts = transactions.flatMap(({ data }) => data ?? []);
        this.#blocks.set(hash, { hash, height: index, parent: previousHash, difficulty, texts });
      }
      const parent = page.blocks[0]!.previousHash;
      if (page.from === 0 || this.#blocks.has(parent)) break;
      const from = Math.max(0, page.from - MAX_PAGE_BLOCKS);
      page = await fetchPage({ from, limit: page.from - from });
      // Start again if the node has switched to another branch in the meantime.
      if (page.blocks.at(-1)?.hash !== parent) return this.fetchTip(nodeId, fetchPage);
    }
    return this.#recordTip(nodeId, this.#blocks.get(newest.tip)!);
  }

  /** Yields `tip` and its ancestors, ending with the genesis block. */
  *back(tip: SeenBlock): Generator<SeenBlock, void, void> {
    for (let block: SeenBlock | undefined = tip; block !== undefined; block = this.#blocks.get(block.parent))
      yield block;
  }

  /**
   * Returns the height at which the branches of two blocks fork, which is the height of their last common ancestor.
   * Returns undefined if the blocks are the same or one is an ancestor of the other.
   */
  forkOf(one: SeenBlock, other: SeenBlock): number | undefined {
    const fork = forkHeight([one, other], { parentOf: (hash) => this.#blocks.get(hash)?.parent });
    return fork === undefined || fork === one.height || fork === other.height ? undefined : fork;
  }

  /** Returns the number of blocks that this node disconnected in its last unacknowledged reorganisation. */
  undoneOn(nodeId: string): number | undefined {
    return this.#undone.get(nodeId);
  }

  /** Acknowledges the node's last reorganisation, so that it is not reported again. */
  acknowledge(nodeId: string): void {
    this.#undone.delete(nodeId);
  }

  #recordTip(nodeId: string, tip: SeenBlock): SeenBlock {
    const before = this.#tips.get(nodeId);
    const fork = before && this.forkOf(before, tip);
    if (fork !== undefined) this.#undone.set(nodeId, before!.height - fork);
    this.#tips.set(nodeId, tip);
    return tip;
  }
}
