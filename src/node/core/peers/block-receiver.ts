import type { AcceptOutcome } from '../chain/chain.events.js';
import type { ChainService } from '../chain/chain.service.js';
import { nowSeconds, type Clock } from '../../base/common/clock.js';
import { BlockLog } from '../../base/common/block-log.js';
import type { Logger } from '../../base/common/logger.js';
import type { Turns } from '../../base/common/turns.js';
import type { Hash } from '../../../consensus/codec.js';
import { HEADER_BYTES, decodeHeader, hashHeader, type BlockHeader } from '../../../consensus/header.js';
import { DEFAULT_MAX_BLOCK_BYTES } from '../../../consensus/params.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { SteppedWork, IterationBudget, type Steps } from '../../../consensus/steps.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import { Verdict_Result } from './generated/minichain/v1/peer.js';
import type { BlockPolicy } from './extension/block-policy.js';
import { costOf } from './defence/budget.js';
import type { ReportFailure } from './sessions/failure.js';
import { WireError, type BodyOf } from './protocol/messages.js';
import type { Peer } from './peer.js';
import { requestBlocks, type BlockQuery } from './block-transfer/request-blocks.js';
import { decodeTip, verifyWireBlock } from './protocol/wire.js';
import { BlockDraft } from './compact-blocks/block-draft.js';
import { BlockOrder } from './block-transfer/block-order.js';
import type { BlockRebuilder, Rebuild } from './compact-blocks/block-rebuild.js';

/**
 * A branch is far behind if it trails our chain by more than the work of this many blocks. Bitcoin Core uses the same
 * value; in Bitcoin, 144 blocks are one day. Forks between connected honest nodes are far shorter.
 */
const FAR_BEHIND_BLOCKS = 144n;
const FAR_BEHIND = {
  code: 'too-little-chainwork',
  detail: 'the block is on a branch with much less work than our chain',
};
/** If one node accepts another's block within this time of the block's timestamp, their clocks are taken to agree. */
const FRESH_SECONDS = 600;

const [ACCEPTED, DUPLICATE, ORPHAN, REJECTED] = [
  Verdict_Result.RESULT_ACCEPTED,
  Verdict_Result.RESULT_DUPLICATE,
  Verdict_Result.RESULT_ORPHAN,
  Verdict_Result.RESULT_REJECTED,
].map((result) => ({ result, code: '', detail: '' })) as [Verdict, Verdict, Verdict, Verdict];

type Verdict = BodyOf<'verdict'>;

/** A block as announced by a peer: complete, or without the entries that this node should already have. */
interface Announcement {
  readonly tip: BodyOf<'newBlock'>['tip'];
  readonly header: Uint8Array;
  readonly body: { readonly raw: Uint8Array } | { readonly compact: BodyOf<'newCompactBlock'> };
}

/** An announced block whose header is valid. */
interface NewBlock {
  readonly peer: Peer;
  readonly hash: Hash;
  readonly header: BlockHeader;
}

/** 'busy' means that the block was declined or not processed. A sync fetches it later if the peer has more work. */
type Received = AcceptOutcome | { readonly kind: 'busy' };

const BUSY: Received = { kind: 'busy' };

export interface BlockReceiverPorts {
  readonly failed: ReportFailure;
  /**
   * Called when the peer announces the same block again. Returns false if the peer repeats itself too often, in which
   * case the block is ignored.
   */
  mayRepeat(peer: Peer, bytes: number): boolean;
  /** Called when we accept a recently mined block from the peer. */
  clockAgreed(peer: Peer): void;
  /** Called when the peer has blocks that we lack. */
  considerSync(peer: Peer): void;
  policy(): BlockPolicy;
  rebuilt(from: Rebuild): void;
}

export interface BlockReceiverDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly turns: Turns;
  readonly rebuilder: BlockRebuilder;
  readonly ports: BlockReceiverPorts;
}

/**
 * Processes a block that a peer announces: validates the header, verifies the body, stores the block and returns a
 * verdict to the peer. BlockAnnouncer then relays the block to the other peers.
 */
export class BlockReceiver {
  readonly #deps: BlockReceiverDeps;
  readonly #order = new BlockOrder();
  readonly #blockLog: BlockLog;

  constructor(deps: BlockReceiverDeps) {
    this.#deps = deps;
    this.#blockLog = new BlockLog(deps.log, deps.clock, 'Received');
  }

  stop(): void {
    this.#blockLog.flush();
  }

  /** Reports whether the whole block has arrived, and is being verified in steps. */
  isVerifying(hash: Hash): boolean {
    return this.#order.isInProgress(hash);
  }

  isBusyWith(peer: Peer): boolean {
    return !this.#order.isFree(peer, 0);
  }

  /**
   * Handles a NewBlock message.
   * @throws WireError, or an internal error.
   */
  async receive(peer: Peer, { block, tip }: BodyOf<'newBlock'>): Promise<Verdict> {
    if (block === undefined) throw new WireError('malformed-message', 'a NewBlock without a block');
    return this.#receive(peer, { tip, header: block.raw.subarray(0, HEADER_BYTES), body: block });
  }

  /** Like `receive`, but for a compact block, most of whose entries are already in the mempool. */
  async receiveCompact(peer: Peer, message: BodyOf<'newCompactBlock'>): Promise<Verdict> {
    if (!peer.supports('compact-blocks')) {
      throw new WireError('unexpected-message', 'a NewCompactBlock from a peer that does not advertise the feature');
    }
    if (message.header === undefined) throw new WireError('malformed-message', 'a NewCompactBlock without a header');
    return this.#receive(peer, { tip: message.tip, header: message.header.raw, body: { compact: message } });
  }

  /** Requests blocks from the peer, and processes them in order until one is not stored. */
  async fetch(peer: Peer, query: BlockQuery): Promise<void> {
    try {
      for (const [index, { hash, raw }] of (await requestBlocks(peer.session, query)).entries()) {
        const block = { peer, hash, header: decodeHeader(raw.subarray(0, HEADER_BYTES)) };
        peer.known.add(hash);
        if ('height' in query && index === 0) {
          peer.hasDiverged = block.header.previousHash !== this.#deps.chain.nodeAt(query.height - 1)?.hash;
        }
        if (this.#verdictFor(block, await this.#accept(block, { raw })) === ORPHAN) return;
      }
    } catch (error) {
      this.#deps.ports.failed(peer, error);
    }
  }

  async #receive(peer: Peer, { tip: theirTip, header: rawHeader, body }: Announcement): Promise<Verdict> {
    const tip = decodeTip(theirTip);
    try {
      const header = decodeHeader(rawHeader);
      const hash = hashHeader(header);
      peer.known.add(hash);
      peer.sawTip(tip);
      if (this.#isFarBehind(hash, header)) return { ...REJECTED, ...FAR_BEHIND };
      const bytes = 'raw' in body ? body.raw.length : DEFAULT_MAX_BLOCK_BYTES;
      if (!peer.announced.add(hash) && !this.#deps.ports.mayRepeat(peer, bytes)) return DUPLICATE;
      const block = { peer, hash, header };
      return this.#verdictFor(block, await this.#accept(block, body));
    } catch (error) {
      if (!(error instanceof RuleError)) throw error;
      // Penalise only after the verdict has been sent, because a ban ends the session.
      this.#deps.clock.after(0, () => this.#deps.ports.failed(peer, error));
      return { ...REJECTED, code: error.code, detail: error.message };
    }
  }

  /** @throws RuleError, WireError */
  async #accept(block: NewBlock, body: Announcement['body']): Promise<Received> {
    const { chain, ports } = this.#deps;
    const known = chain.validator.validateHeader(block.hash, block.header);
    if (known !== undefined) return known;
    if (!ports.policy().admits(block.peer, block.hash, block.header)) return BUSY;
    return 'raw' in body ? this.#acceptFull(block, body.raw) : this.#acceptCompact(block, body.compact);
  }

  /**
   * Reports whether the block is on a branch with much less work than our chain. An attacker could fill the disk with
   * such blocks, because they are cheap to mine on top of an old block with low difficulty. Rejecting them loses
   * nothing: if the branch ever overtakes our chain, a header sync will find it.
   */
  #isFarBehind(hash: Hash, header: BlockHeader): boolean {
    const { chain } = this.#deps;
    const { finalBlock, tip } = chain;
    // Votes can choose a branch with little work, and the block policy declines the rivals of final blocks.
    if (finalBlock !== null && finalBlock.height > 0) return false;
    const parent = chain.node(header.previousHash);
    if (parent === undefined || tip.parent === undefined || chain.node(hash) !== undefined) return false;
    return parent.chainWork + FAR_BEHIND_BLOCKS * (tip.chainWork - tip.parent.chainWork) < tip.chainWork;
  }

  /**
   * Verifies and stores a block: a small one immediately, a large one over several event-loop iterations.
   * @throws RuleError
   */
  async #acceptFull(block: NewBlock, raw: Uint8Array): Promise<Received> {
    const { peer } = block;
    const verification = new SteppedWork(verifyWireBlock(raw, this.#deps.chain));
    if (this.#order.isFree(peer, raw.length)) {
      const verified = verification.advance(new IterationBudget());
      if (verified !== undefined) return this.#store(peer, verified);
    }
    if (this.#order.isFull(peer, raw.length)) return BUSY;
    return this.#order.afterEarlier(peer, raw.length, () => this.#acceptInSteps(block, verification));
  }

  /**
   * Rebuilds a compact block from the mempool and stores it.
   * @throws RuleError, WireError
   */
  async #acceptCompact(block: NewBlock, message: BodyOf<'newCompactBlock'>): Promise<Received> {
    const { peer, hash, header } = block;
    const { chain, ports, rebuilder } = this.#deps;
    // Validate the message before queueing it, so that nothing larger than a block is queued.
    const draft = new BlockDraft(message);
    if (this.#order.isFull(peer, DEFAULT_MAX_BLOCK_BYTES)) return BUSY;
    const acceptDraft = async (from: Rebuild): Promise<Received> => {
      // Charge the peer as if it had sent the full block.
      peer.budget.charge(draft.checkedSize());
      const outcome = await this.#acceptInSteps(block, new SteppedWork(this.#verifyDraft(draft, header)));
      ports.rebuilt(from);
      return outcome;
    };
    return this.#order.afterEarlier(peer, DEFAULT_MAX_BLOCK_BYTES, async () => {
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
      ports.rebuilt('failed');
      return BUSY;
    });
  }

  *#verifyDraft(draft: BlockDraft, header: BlockHeader): Steps<VerifiedBlock> {
    return yield* this.#deps.chain.validator.verifyInSteps(yield* draft.assemble(header));
  }

  /** @throws RuleError */
  async #acceptInSteps(block: NewBlock, verification: SteppedWork<VerifiedBlock>): Promise<Received> {
    const { hash, header, peer } = block;
    return this.#order.once(hash, header.previousHash, async () => {
      const known = this.#recheckHeader(block);
      if (known !== undefined) return known;
      return this.#store(peer, await verification.finish(() => this.#deps.turns.next()));
    });
  }

  /**
   * Checks the header again after a wait, during which another peer may have delivered the block or its parent.
   * @throws RuleError
   */
  #recheckHeader({ hash, header }: NewBlock): Received | undefined {
    const { chain } = this.#deps;
    // Do not verify a block whose parent is unknown. If the peer has more work, a header sync will reach the block.
    return (
      chain.validator.validateHeader(hash, header) ?? (chain.node(header.previousHash) === undefined ? BUSY : undefined)
    );
  }

  #store(peer: Peer, block: VerifiedBlock): Received {
    const policy = this.#deps.ports.policy();
    peer.budget.charge(costOf(0, block.transactions.length));
    // Blocks that were admitted together may have used up the peer's allowance while this one waited.
    if (!policy.admits(peer, block.hash, block.header)) return BUSY;
    policy.charge(peer, block.hash, block.bytes.length);
    const outcome = this.#deps.chain.accept(block, { durability: 'soon' });
    const isNew = outcome.kind !== 'orphan' && outcome.kind !== 'duplicate';
    if (isNew) peer.budget.refund(costOf(block.bytes.length, block.transactions.length));
    return outcome;
  }

  #verdictFor({ peer, hash, header }: NewBlock, outcome: Received): Verdict {
    const { clock, ports } = this.#deps;
    if (outcome.kind === 'busy' || outcome.kind === 'orphan') {
      ports.considerSync(peer);
      return ORPHAN;
    }
    if (outcome.kind === 'duplicate') return DUPLICATE;
    peer.usefulAtMs = clock.monotonicMs();
    if (isFresh(header, clock)) ports.clockAgreed(peer);
    const { height } = outcome.node;
    const facts = { block: hash, height, outcome: outcome.kind, peer: peer.nodeId };
    this.#blockLog.write(facts, `Block ${height} from ${peer.nodeId}`);
    return ACCEPTED;
  }
}

/** Reports whether the block was mined recently, according to our clock. */
export function isFresh({ time }: Pick<BlockHeader, 'time'>, clock: Clock): boolean {
  return Math.abs(nowSeconds(clock) - time) <= FRESH_SECONDS;
}
