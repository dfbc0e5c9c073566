import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import { DEFAULT_MAX_BLOCK_BYTES } from '../../../../consensus/params.js';
import { RuleError } from '../../../../consensus/rule-error.js';
import { IterationBudget, SteppedWork, type Steps } from '../../../../consensus/steps.js';
import type { VerifiedBlock } from '../../../../consensus/verify-block.js';
import { Turns } from '../../../base/common/time/turns.js';
import type { AcceptOutcome } from '../../chain/chain.events.js';
import { ChainService } from '../../chain/chain.service.js';
import { BlockOrder } from '../block-transfer/block-order.js';
import { BlockDraft } from '../compact-blocks/block-draft.js';
import { BlockRebuilder } from '../compact-blocks/block-rebuild.js';
import { costOf } from '../defence/budget.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import type { Peer } from '../peer.js';
import type { Announcement } from '../protocol/announcement.js';
import type { BodyOf } from '../protocol/messages.js';
import { verifyWireBlock } from '../protocol/wire.js';
import { PeersMetrics, type Rebuild } from '../reports/peers.metrics.js';

/** A block from a peer, of which only the header has been read. */
export interface IncomingBlock {
  readonly peer: Peer;
  readonly hash: Hash;
  readonly header: BlockHeader;
}

/** 'busy' means that the block was declined or not processed. A sync fetches it later if the peer has more work. */
export type Received = AcceptOutcome | { readonly kind: 'busy' };

const BUSY: Received = { kind: 'busy' };

type Store = (block: VerifiedBlock) => Received;

/**
 * Verifies the bodies of blocks whose headers are valid, without blocking the event loop. A compact block is first
 * rebuilt from the mempool.
 */
@Injectable()
export class BodyVerifier {
  constructor(
    private readonly chain: ChainService,
    private readonly order: BlockOrder,
    private readonly rebuilder: BlockRebuilder,
    private readonly extension: ExtensionSlot,
    private readonly metrics: PeersMetrics,
    private readonly turns: Turns,
  ) {}

  /**
   * @param store called with the verified block, before any block that waits for this one is verified.
   * @throws RuleError, WireError
   */
  async verify(block: IncomingBlock, body: Announcement['body'], store: Store): Promise<Received> {
    if (!this.extension.current.blocks.admits(block.peer, block.hash, block.header)) return BUSY;
    return 'raw' in body ? this.#acceptFull(block, body.raw, store) : this.#acceptCompact(block, body.compact, store);
  }

  /**
   * Verifies and stores a block: a small one immediately, a large one over several event-loop iterations.
   * @throws RuleError
   */
  async #acceptFull(block: IncomingBlock, raw: Uint8Array, store: Store): Promise<Received> {
    const { peer } = block;
    const verification = new SteppedWork(verifyWireBlock(raw, this.chain));
    if (this.order.isFree(peer, raw.length)) {
      const verified = verification.advance(new IterationBudget());
      if (verified !== undefined) return this.#chargeAndStore(peer, verified, store);
    }
    if (this.order.isFull(peer, raw.length)) return BUSY;
    return this.order.afterEarlier(peer, raw.length, () => this.#acceptInSteps(block, verification, store));
  }

  /**
   * Rebuilds a compact block from the mempool and stores it.
   * @throws RuleError, WireError
   */
  async #acceptCompact(block: IncomingBlock, message: BodyOf<'newCompactBlock'>, store: Store): Promise<Received> {
    const { peer, hash, header } = block;
    const { chain, metrics, rebuilder } = this;
    // Validate the message before queueing it, so that nothing larger than a block is queued.
    const draft = new BlockDraft(message);
    if (this.order.isFull(peer, DEFAULT_MAX_BLOCK_BYTES)) return BUSY;
    const acceptDraft = async (from: Rebuild): Promise<Received> => {
      // Charge the peer as if it had sent the full block.
      peer.budget.charge(draft.checkedSize());
      const outcome = await this.#acceptInSteps(block, new SteppedWork(this.#verifyDraft(draft, header)), store);
      metrics.rebuilt(from);
      return outcome;
    };
    return this.order.afterEarlier(peer, DEFAULT_MAX_BLOCK_BYTES, async () => {
      const known = this.#recheckHeader(block);
      if (known !== undefined) return known;
      const filled = await rebuilder.fill(peer, hash, draft);
      if (filled !== undefined) {
        try {
          return await acceptDraft(filled.from);
        } catch (error) {
          // If entries were matched by short id, the error may come from a collision, which is not the peer's fault.
          if (!(error instanceof RuleError) || !filled.isGuessed) throw error;
        }
        // Verification failed. If the cause was the block itself and not a collision, its header is now marked invalid,
        // so this check ends the attempt before any entries are fetched again.
        const outcome = chain.validator.validateHeader(hash, header);
        if (outcome !== undefined) return outcome;
        if (await rebuilder.fetchAll(peer, hash, draft)) return acceptDraft('all');
      }
      metrics.rebuilt('failed');
      return BUSY;
    });
  }

  *#verifyDraft(draft: BlockDraft, header: BlockHeader): Steps<VerifiedBlock> {
    return yield* this.chain.validator.verifyInSteps(yield* draft.assemble(header, this.chain.params));
  }

  /** @throws RuleError */
  async #acceptInSteps(
    block: IncomingBlock,
    verification: SteppedWork<VerifiedBlock>,
    store: Store,
  ): Promise<Received> {
    const { hash, header, peer } = block;
    return this.order.once(hash, header.previousHash, async () => {
      const known = this.#recheckHeader(block);
      if (known !== undefined) return known;
      return this.#chargeAndStore(peer, await verification.finish(() => this.turns.next()), store);
    });
  }

  /**
   * Checks the header again after a wait, during which another peer may have delivered the block or its parent.
   * @throws RuleError
   */
  #recheckHeader({ hash, header }: IncomingBlock): Received | undefined {
    const { chain } = this;
    // Do not verify a block whose parent is unknown. If the peer has more work, a header sync will reach the block.
    return (
      chain.validator.validateHeader(hash, header) ?? (chain.node(header.previousHash) === undefined ? BUSY : undefined)
    );
  }

  #chargeAndStore(peer: Peer, block: VerifiedBlock, store: Store): Received {
    const policy = this.extension.current.blocks;
    peer.budget.charge(costOf(0, block.transactions.length));
    // Blocks that were admitted together may have used up the peer's allowance while this one waited.
    if (!policy.admits(peer, block.hash, block.header)) return BUSY;
    policy.charge(peer, block.hash, block.bytes.length);
    const outcome = store(block);
    const isNew = outcome.kind !== 'orphan' && outcome.kind !== 'duplicate';
    if (isNew) peer.budget.refund(costOf(block.bytes.length, block.transactions.length));
    return outcome;
  }
}
