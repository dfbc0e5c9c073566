import type { BlockNode } from '../../../consensus/block-tree.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { SampleBlock } from '../experiments.js';

/** As many as a lesson can draw. */
const SAMPLE_BLOCKS = 60;

interface Found {
  readonly hash: string;
  readonly height: number;
  readonly previousHash: string | undefined;
  readonly miner: string;
  publishedAt: number | undefined;
}

/** The blocks of a run in the order in which they were found. Only a node says which of them count. */
export class FoundBlocks {
  readonly #blocks = new Map<string, Found>();

  constructor(private readonly judge: ChainService) {}

  add({ hash, height, parent }: BlockNode, miner: string, isSecret = false): void {
    this.#blocks.set(hash, { hash, height, previousHash: parent?.hash, miner, publishedAt: undefined });
    if (!isSecret) this.publish(hash);
  }

  publish(hash: string): void {
    const block = this.#blocks.get(hash);
    if (block !== undefined) block.publishedAt = this.#blocks.size;
  }

  /** Returns each block's miner, and whether the judge's chain has the block. */
  verdicts(): { readonly miner: string; readonly isKept: boolean }[] {
    return Array.from(this.#blocks.values(), (block) => ({ miner: block.miner, isKept: this.#isKept(block) }));
  }

  sample(): SampleBlock[] {
    const first = this.#blocks.values().take(SAMPLE_BLOCKS).toArray();
    return first.map((block) => ({
      parent: first.findIndex(({ hash }) => hash === block.previousHash),
      miner: block.miner,
      publishedAt: block.publishedAt,
      isKept: this.#isKept(block),
    }));
  }

  #isKept({ hash, height }: Found): boolean {
    return this.judge.nodeAt(height)?.hash === hash;
  }
}
