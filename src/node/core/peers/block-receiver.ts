// What a node does with a block that a peer announces. It trusts nobody: it checks the header, which is cheap, then
// the body, and only then stores the block. The peer gets an answer, the verdict, and a ban if it has broken a rule.
import { Inject, Injectable } from '@nestjs/common';
import { HEADER_BYTES, decodeHeader, hashHeader } from '../../../consensus/header.js';
import { RuleError } from '../../../consensus/rule-error.js';
import type { VerifiedBlock } from '../../../consensus/verify-block.js';
import type { Clock } from '../../base/common/time/clock.js';
import { CLOCK } from '../../base/common/injection-keys.js';
import type { AcceptOutcome } from '../chain/chain.events.js';
import { ChainService } from '../chain/chain.service.js';
import { BodyVerifier, type IncomingBlock, type Received } from './block-relay/body-verifier.js';
import { requestBlocks, type BlockQuery } from './block-transfer/request-blocks.js';
import { FAR_BEHIND, isFarBehind } from './defence/far-behind.js';
import { Penalties } from './defence/penalties.js';
import type { Peer } from './peer.js';
import { ACCEPTED, DUPLICATE, ORPHAN, REJECTED, type Announcement, type Verdict } from './protocol/announcement.js';
import { BlockReports } from './reports/block-reports.js';
import { SyncScheduler } from './sync/sync-scheduler.js';

@Injectable()
export class BlockReceiver {
  constructor(
    private readonly chain: ChainService,
    private readonly bodies: BodyVerifier,
    private readonly sync: SyncScheduler,
    private readonly penalties: Penalties,
    private readonly reports: BlockReports,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Receives a block. If storing it changes the tip, the chain emits 'tip', and `BlockAnnouncer.passOn` sends the block
   * to the other peers.
   * @throws WireError, or an internal error.
   */
  async receive(peer: Peer, announcement: Announcement): Promise<Verdict> {
    const { body } = announcement;
    try {
      const block = this.#readHeader(peer, announcement);
      const refusal = this.#refuseSpam(block, announcement);
      if (refusal !== undefined) return refusal;

      // Stage 1 of BlockValidator: the proof of work, the difficulty and the time.
      // It returns an outcome if the block is already known, so that the body is not needed.
      const known = this.chain.validator.validateHeader(block.hash, block.header);

      // Stage 2 (BlockValidator.verifyInSteps) checks the body. #store then leads to stage 3 (checkInBranch).
      const outcome = known ?? (await this.bodies.verify(block, body, (verified) => this.#store(verified)));
      return this.#refuseByOwnRule(block) ?? this.#verdictFor(peer, outcome);
    } catch (error) {
      if (!(error instanceof RuleError)) throw error;
      this.#banAfterVerdict(peer, error);
      return this.#reject(peer, announcement, { code: error.code, detail: error.message });
    }
  }

  /** Also notes that the peer has the block, so that it is not sent back. */
  #readHeader(peer: Peer, announcement: Announcement): IncomingBlock {
    const header = decodeHeader(announcement.header);
    const hash = hashHeader(header);
    peer.known.add(hash);
    peer.sawTip(announcement.tip);
    return { peer, hash, header };
  }

  /** Refuses what costs a peer almost nothing to send: a block on a long outdated branch, or one block many times. */
  #refuseSpam({ peer, hash, header }: IncomingBlock, announcement: Announcement): Verdict | undefined {
    if (isFarBehind(this.chain, hash, header)) return this.#reject(peer, announcement, FAR_BEHIND);
    const { body } = announcement;
    return this.penalties.mayAnnounce(peer, hash, 'raw' in body ? body.raw.length : undefined) ? undefined : DUPLICATE;
  }

  /** The chain decides whether the block extends the tip, causes a reorganisation, or stays on a side branch. */
  #store(block: VerifiedBlock): AcceptOutcome {
    return this.chain.accept(block, { durability: 'soon' });
  }

  /**
   * A node may have an own rule, stricter than the network's (chain/branches/own-rule.ts). Usually it has none. A block
   * that breaks it is stored but not followed. The sender is told why, but not penalised, because the block is valid.
   */
  #refuseByOwnRule({ hash }: IncomingBlock): Verdict | undefined {
    const node = this.chain.node(hash);
    const breach = node && this.chain.branches.own.breachOf(node);
    return breach && { ...REJECTED, code: 'own-rule', detail: `block ${breach.height} is refused: ${breach.reason}` };
  }

  #verdictFor(peer: Peer, outcome: Received): Verdict {
    if (outcome.kind === 'duplicate') return DUPLICATE;
    if (outcome.kind === 'orphan' || outcome.kind === 'busy') {
      // We lack the block's parent, or skipped the block without judging it ('busy'), for example because too many of
      // this peer's blocks are waiting. If the peer is ahead, catch-up.ts fetches what is missing.
      this.sync.consider(peer);
      return ORPHAN;
    }
    peer.usefulAtMs = this.clock.monotonicMs();
    this.reports.received(peer, outcome.node, outcome.kind);
    return ACCEPTED;
  }

  #reject(peer: Peer, announcement: Announcement, reason: Pick<Verdict, 'code' | 'detail'>): Verdict {
    this.reports.rejected(peer, announcement, reason.code);
    return { ...REJECTED, ...reason };
  }

  /**
   * A ban ends the session, so the verdict goes first. protocol/penalty-points.ts lists what each broken rule costs:
   * most mean a ban at once.
   */
  #banAfterVerdict(peer: Peer, error: RuleError): void {
    this.clock.after(0, () => this.penalties.blame(peer, error));
  }

  /** Only for members: requests blocks that the peer has not announced, and receives them until one is not stored. */
  async fetch(peer: Peer, query: BlockQuery): Promise<void> {
    const { bodies, chain } = this;
    try {
      for (const [index, { hash, raw }] of (await requestBlocks(peer.session, query)).entries()) {
        const header = decodeHeader(raw.subarray(0, HEADER_BYTES));
        peer.known.add(hash);
        if ('height' in query && index === 0)
          peer.hasDiverged = header.previousHash !== chain.nodeAt(query.height - 1)?.hash;
        const outcome =
          chain.validator.validateHeader(hash, header) ??
          (await bodies.verify({ peer, hash, header }, { raw }, (verified) => this.#store(verified)));
        if (this.#verdictFor(peer, outcome) === ORPHAN) return;
      }
    } catch (error) {
      this.penalties.failed(peer, error);
    }
  }
}
