import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import { encodeHeader } from '../../../consensus/header.js';
import { verifyBlock, type VerifiedBlock } from '../../../consensus/verify-block.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { Payout } from '../../../node/core/coins/payout.js';
import { buildTemplate, sealTemplate } from '../../../node/core/miner/block-template.js';
import { encodeTarget } from '../../../node/core/miner/hashing/hasher.js';
import { NONCE_COUNT, findNonce } from '../../../node/core/miner/nonce-loop.js';

/** Builds a branch outside any node, with the miner's own functions. A real miner builds only on its node's tip. */
export class Forge {
  tip: BlockNode;
  #held: ReturnType<typeof sealTemplate>[] = [];
  #extraNonce = 0n;

  constructor(
    private readonly miner: string,
    private readonly chain: ChainService,
    private readonly clock: Clock,
  ) {
    this.tip = chain.tip;
  }

  /** Drops the blocks that have not been delivered. */
  startAt(parent: BlockNode): void {
    this.tip = parent;
    this.#held = [];
  }

  mine(payout?: Payout): BlockNode {
    const { tip: parent, miner, chain, clock } = this;
    const { params } = chain;
    const extraNonce = ++this.#extraNonce;
    const template = buildTemplate({
      parent,
      transactions: [],
      payout,
      params,
      miner,
      extraNonce,
      nowMs: clock.nowMs(),
    });
    const { header } = template;
    const block = sealTemplate(template, findNonce(encodeHeader(header), encodeTarget(header.bits), 0, NONCE_COUNT)!);
    this.#held.push(block);
    this.tip = linkHeader(block.hash, block.header, parent);
    return this.tip;
  }

  /** Hands the new blocks to the chain, as a sync does. The chain checks them, and decides whether to follow them. */
  deliver(): VerifiedBlock[] {
    const { chain } = this;
    const blocks = this.#held.splice(0).map((block) => verifyBlock(block, chain.params, chain.signatures));
    const error = blocks.length === 0 ? undefined : chain.acceptBatch(blocks).error;
    if (error !== undefined) throw error;
    this.tip = chain.node(this.tip.hash)!;
    return blocks;
  }
}
