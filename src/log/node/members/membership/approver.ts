import { approvalText, pendingChanges, type Approval } from '../../../consensus/membership/approvals.js';
import { votersIn } from '../../../consensus/membership/member-file.js';
import {
  hasKey,
  hasSameMembers,
  inForce,
  proposalText,
  type MemberKey,
  type Proposal,
} from '../../../consensus/membership/version.js';
import { encodeSignedTransaction } from '../../../../consensus/signed-entry.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import type { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import type { Membership } from './membership.js';

const RETRY_MS = 5_000;
const MAX_REPEAT_DELAY_MS = 3_600_000;

interface Posted {
  readonly id: string;
  readonly text: string;
  /** Number of consecutive earlier posts of the same proposal. */
  readonly repeats: number;
  readonly atMs: number;
}

export interface ApproverDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly log: Logger;
  readonly membership: Pick<Membership, 'file' | 'gate' | 'rebuild' | 'scan' | 'versions' | 'voting' | 'wish' | 'zero'>;
  readonly mempool: MempoolService;
}

/** Posts this node's approval of the member list that its members.txt describes. */
export class Approver {
  readonly #deps: ApproverDeps;
  #posted: Posted | undefined;
  #isPosting = false;
  #retryAtMs = -Infinity;
  #failure: string | undefined;

  constructor(deps: ApproverDeps) {
    this.#deps = deps;
  }

  /** Why the last approval could not be posted. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Posts an approval if one is due. Call this after any change of the file, the chain or the signing gate. */
  update(): void {
    const { clock, membership } = this.#deps;
    const { gate, scan } = membership;
    if (gate.key === undefined || this.#isPosting || clock.monotonicMs() < this.#retryAtMs) return;
    if (scan.position === undefined || scan.isBehind || scan.handover !== undefined) return;
    const own = scan.counted.find(({ key }) => key === gate.key);
    const proposal = this.#due(gate.key, own);
    if (proposal === undefined) return;
    const text = proposalText(proposal);
    if (own?.text !== text && !this.#isTooEarlyFor(text)) void this.#post(proposal, (own?.serial ?? 0) + 1);
  }

  /**
   * Reports whether this node must wait before it posts the same approval again. Without this back-off, two nodes with
   * the same key and different members.txt files would fill the chain by overruling each other's approvals.
   */
  #isTooEarlyFor(text: string): boolean {
    const { clock, mempool } = this.#deps;
    if (this.#posted?.text !== text) return false;
    const { atMs, id, repeats } = this.#posted;
    const delayMs = Math.min(RETRY_MS * (2 ** repeats - 1), MAX_REPEAT_DELAY_MS);
    return mempool.has(id) || clock.monotonicMs() < atMs + delayMs;
  }

  /** Whether this node has a new key that cannot take part in version 0, because the other members have another list. */
  get #isNewcomer(): boolean {
    const { rebuild, zero } = this.#deps.membership;
    return zero?.isProvisional === true && !rebuild.isComplete;
  }

  #due(key: MemberKey, own: Approval | undefined): Proposal | undefined {
    const { versions, wish, zero } = this.#deps.membership;
    if (wish.kind === 'stale') return undefined;
    const { members } = inForce(versions);
    if (!hasKey(members, key) || this.#isNewcomer) return this.#invitation(key, wish.proposal);
    const isMigration = zero !== undefined;
    // If this key has already approved a proposal, post a new approval even if members.txt matches the list in force.
    // The new approval withdraws the earlier one, whose proposal could otherwise still reach a quorum months later.
    return wish.kind === 'change' || isMigration || own !== undefined ? wish.proposal : undefined;
  }

  /**
   * Returns the proposal that a new key should approve: one that lists the key and that a member has already approved.
   * The new node cannot build the proposal itself, because it may not know the earlier lists that version 1 must
   * record.
   */
  #invitation(key: MemberKey, wished: Proposal): Proposal | undefined {
    const { file, scan, versions } = this.#deps.membership;
    if (!hasKey(wished.members, key)) return undefined;
    const byOthers = scan.counted.filter((approval) => approval.key !== key);
    return pendingChanges(versions, byOthers)
      .filter(({ approved }) => approved.some((member) => hasKey(file.keys, member.key)))
      .find(({ proposal }) => hasSameMembers(proposal.members, votersIn(file.keys)))?.proposal;
  }

  async #post(proposal: Proposal, firstSerial: number): Promise<void> {
    const { chain, clock, log, membership, mempool } = this.#deps;
    const { gate, voting } = membership;
    this.#isPosting = true;
    try {
      // The chain may already contain an identical approval that did not count when it was posted. The chain never
      // accepts an entry twice, so in that case try the next serial number.
      for (let serial = firstSerial; ; serial++) {
        const data = approvalText(proposal, serial);
        const signed = this.#isNewcomer ? gate.approveAsNewcomer(data) : gate.approve(data, voting.state);
        if (signed === undefined) return;
        const { id } = encodeSignedTransaction(data, signed);
        if (chain.entries.confirmedAmong([id]).has(id)) continue;
        await mempool.submitUrgent(data, signed);
        const text = proposalText(proposal);
        const repeats = this.#posted?.text === text ? this.#posted.repeats + 1 : 0;
        this.#posted = { id, text, repeats, atMs: clock.monotonicMs() };
        this.#failure = undefined;
        log.info(`Posted the approval of version ${proposal.number} of the member list`);
        return;
      }
    } catch (error) {
      this.#failure = `this node cannot post its approval of the member list: ${(error as Error).message}`;
      this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
    } finally {
      this.#isPosting = false;
    }
  }
}
