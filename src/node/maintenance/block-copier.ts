import { decodeBlock, type Block } from '../../consensus/block.js';
import { ZERO_HASH, type Hash } from '../../consensus/codec.js';
import { MAX_BLOCK_WEIGHT, weightOf } from '../../consensus/coins/check-coins.js';
import { unlessRuleBroken } from '../../consensus/rule-error.js';
import type { VerifiedBlock } from '../../consensus/verify-block.js';
import type { FoundBlock } from '../base/storage/backup/salvage.js';
import type { ChainService } from '../core/chain/chain.service.js';

/** Most objects of a small batch die in V8's young generation, where they are collected soonest. */
const BATCH_BLOCKS = 64;
const BATCH_BYTES = 16 * 1024 * 1024;
/** Inputs and outputs take far longer to store than their size suggests. */
const BATCH_WEIGHT = 4 * MAX_BLOCK_WEIGHT;

/** A block that passes all context-free rules, with its arrival time in milliseconds since the epoch. */
interface Candidate {
  readonly block: VerifiedBlock;
  readonly receivedMs: number;
}

/** Validates salvaged blocks and adds them to a chain in batches. */
export class BlockCopier {
  readonly counts = { copied: 0, refused: 0, detached: 0, undecodable: 0 };
  /** The first block without a parent that was offered. */
  genesis: { readonly hash: Hash; readonly bits: number } | undefined;
  readonly #batch = new Map<Hash, Candidate>();
  #offeredBlocks = 0;
  #offeredBytes = 0;
  #offeredWeight = 0;

  /** @param onLeftOut receives each block that can be decoded, but is invalid or lacks its ancestors. */
  constructor(
    private readonly chain: ChainService,
    private readonly onLeftOut: (block: Block) => void,
  ) {}

  /** Blocks that are left out count too, so that a long run of them does not stop the caller's progress reports. */
  get isFull(): boolean {
    return (
      this.#offeredBlocks >= BATCH_BLOCKS || this.#offeredBytes >= BATCH_BYTES || this.#offeredWeight >= BATCH_WEIGHT
    );
  }

  /** The number of blocks that have been copied or left out. */
  get done(): number {
    const { copied, refused, detached, undecodable } = this.counts;
    return copied + refused + detached + undecodable;
  }

  /** Offer each stored block once, and parents before their children. */
  offer({ bytes, receivedMs }: FoundBlock): void {
    this.#offeredBlocks++;
    this.#offeredBytes += bytes.length;
    const block = unlessRuleBroken(() => decodeBlock(bytes));
    if (block === undefined) {
      this.counts.undecodable++;
      return;
    }
    this.#offeredWeight += weightOf(block.transactions);
    const { hash, header } = block;
    if (header.previousHash === ZERO_HASH) this.genesis ??= { hash, bits: header.bits };
    else if (!this.#has(header.previousHash)) this.#leaveOut(block, 'detached');
    else if (!this.#has(hash)) {
      const verified = unlessRuleBroken(() => this.chain.validator.verify(block));
      if (verified === undefined) this.#leaveOut(block, 'refused');
      else this.#batch.set(hash, { block: verified, receivedMs });
    }
  }

  flush(): void {
    for (let rest = [...this.#batch.values()]; rest.length > 0;) {
      const { outcomes, error } = this.chain.acceptBatch(
        rest.map(({ block }) => block),
        // The new database is not used unless it is completed and closed, which syncs it.
        { receivedMs: rest.map(({ receivedMs }) => receivedMs), durability: 'soon' },
      );
      for (const [index, { kind }] of outcomes.entries()) {
        if (kind === 'orphan') this.#leaveOut(rest[index]!.block, 'detached');
        else this.counts.copied++;
      }
      if (error !== undefined) this.#leaveOut(rest[outcomes.length]!.block, 'refused');
      rest = rest.slice(outcomes.length + 1);
    }
    this.#batch.clear();
    this.#offeredBlocks = 0;
    this.#offeredBytes = 0;
    this.#offeredWeight = 0;
  }

  #leaveOut(block: Block, reason: 'detached' | 'refused'): void {
    this.counts[reason]++;
    this.onLeftOut(block);
  }

  #has(hash: Hash): boolean {
    return this.#batch.has(hash) || this.chain.node(hash) !== undefined;
  }
}
