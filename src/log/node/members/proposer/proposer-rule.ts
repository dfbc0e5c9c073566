import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { quorumOf, type Finality, type Vote } from '../../../consensus/membership/finality.js';
import { blocksOfBranch } from '../../../../node/core/chain/rest/active-ancestor.js';
import type { ApprovalScan } from '../list/approval-scan.js';
import type { MemberDeps } from '../member-deps.js';
import type { LossReason } from '../members-schemas.js';
import { Complaints } from './complaints.js';
import { decide, isAcceptable, type Candidate, type Situation } from './decision.js';
import { blockTimeoutMs } from './mining-time.js';
import { Pace } from './pace.js';
import type { Presence } from './presence.js';
import type { RoleLosses } from './role-losses.js';
import type { RuleSwitch } from './rule-switch.js';
import { NO_PROGRESS, progressAfter, proposerOf, termOf, type Base } from './terms.js';
import { timelinessOf } from './timeliness.js';
import { WaitingEntries } from './waiting-entries.js';

export interface ProposerRuleDeps extends Pick<MemberDeps, 'chain' | 'clock' | 'mempool' | 'miner'> {
  readonly finality: Pick<Finality<Vote>, 'certified' | 'final' | 'missing' | 'reachedRound' | 'votesOf'>;
  readonly losses: RoleLosses;
  readonly presence: Pick<Presence, 'overdueFollower'>;
  readonly ruleSwitch: RuleSwitch;
  readonly scan: Pick<ApprovalScan, 'handover'>;
  readonly names: readonly string[];
  readonly self: string | undefined;
  /** Reports whether a recovery has barred the block. */
  readonly isBarred: (block: BlockNode) => boolean;
  readonly isLagging: () => boolean;
}

/**
 * Connects `decide` to a node: gathers its inputs, keeps its results, and ranks branches so that the tip follows the
 * proposal. It saves nothing.
 */
export class ProposerRule {
  readonly entries: WaitingEntries;
  readonly #deps: ProposerRuleDeps;
  readonly #names: readonly string[];
  readonly #pace: Pace;
  readonly #complaints = new Complaints();
  /** The highest term that this node has seen on the certified block, also without a certificate. */
  #openTerm = Infinity;
  #progress = NO_PROGRESS;
  #waiting: { readonly round: number; readonly sinceMs: number | undefined } | undefined;
  /** What this node last saw of each proposer since the last new block. It becomes the reason if the role moves on. */
  readonly #suspicions = new Map<string, LossReason | undefined>();
  #miningOn: BlockNode | undefined;
  /** The block above which this node last left a branch while the rule was on. */
  #forkPoint: Hash | undefined;
  #wakeAtMs = Infinity;

  constructor(deps: ProposerRuleDeps) {
    this.#deps = deps;
    this.#names = deps.names.toSorted();
    this.entries = new WaitingEntries({ ...deps, timeoutMs: () => this.timeoutMs });
    this.#pace = new Pace(deps.names.length, () => blockTimeoutMs(deps.chain, deps.miner));
  }

  get timeoutMs(): number {
    return this.#pace.timeoutMs;
  }

  /** How many bytes of entries this node puts into a block, and into the shared queue. */
  get blockBytes(): number {
    const { chain, ruleSwitch } = this.#deps;
    return Math.min(chain.params.maxBlockBytes, ruleSwitch.allowsSmallBlocks ? this.#pace.blockBytes : Infinity);
  }

  /** The proposer of the round after the last certificate. */
  get proposer(): string | undefined {
    const base = this.#base;
    return base && this.#proposerIn(base.round + 1, base);
  }

  /** Whether this member is the proposer and needs a block. */
  get needsOwnBlock(): boolean {
    return this.#miningOn?.hash === this.#deps.finality.certified.hash;
  }

  /** The monotonic time at which the decision of this step changes by itself. */
  get wakeAtMs(): number {
    return this.#wakeAtMs;
  }

  /** The hashes that the proposers of the open rounds have prepared, latest round first. */
  get proposals(): Hash[] {
    const base = this.#base;
    if (base === undefined) return [];
    const reached = this.#reachedRound;
    const open = reached > base.round ? [reached + 1, reached] : [reached + 1];
    return open.flatMap((round) => this.#proposedHash(round, base) ?? []);
  }

  /**
   * The monotonic time at which a round without a certificate is over. It counts from the quorum's votes, not from this
   * member's, so that all enter the next round together.
   */
  get roundEndMs(): number {
    const { round, sinceMs } = this.#progress.reached;
    return round > this.#deps.finality.certified.round ? sinceMs + this.timeoutMs : Infinity;
  }

  /** Whether `rankOf` prefers another block to the tip. */
  get prefersOtherTip(): boolean {
    const { chain } = this.#deps;
    const base = this.#base;
    if (base === undefined) return false;
    if (!chain.isActive(base.block) || this.rankOf(chain.tip) < 0) return true;
    const proposal = this.#bestProposal(base);
    return proposal !== undefined && !this.needsOwnBlock && !chain.isActive(proposal);
  }

  /**
   * Discards the previous decision. Call this in each step, also while the rule is off.
   * @param hasSwitched whether the rule has just turned on or off.
   */
  begin(hasSwitched: boolean): void {
    const { clock, isLagging, ruleSwitch } = this.#deps;
    if (hasSwitched) this.#pace.restart();
    this.#miningOn = undefined;
    this.#wakeAtMs = Infinity;
    if (!ruleSwitch.isOn) this.#waiting = undefined;
    this.#noteProgress();
    // The entries of a lagging node may be final already.
    if (this.#base !== undefined && !isLagging()) this.entries.update(this.#base.block);
    // No proposer is to blame for the time during which the rule was off.
    this.#complaints.update(ruleSwitch.isOn ? ruleSwitch.live : [], clock.monotonicMs(), this.timeoutMs);
  }

  /** `Finality.next` calls this when the member may prepare in `round`. Returns the block, or undefined to wait. */
  readonly choose = (round: number): Hash | undefined => {
    this.#noteProgress(round);
    const base = this.#base;
    if (base === undefined) return undefined;
    const proposer = this.#deps.finality.missing === undefined ? this.#proposerIn(round, base) : undefined;
    const situation = this.#situationIn(round, base, proposer);
    const { prepare, mines, wakeAtMs = Infinity, waitingSinceMs, suspicion } = decide(situation);
    this.#waiting = { round, sinceMs: waitingSinceMs };
    this.#wakeAtMs = wakeAtMs;
    if (mines) this.#miningOn = base.block;
    if (proposer !== undefined) this.#suspicions.set(proposer, suspicion);
    return prepare?.hash;
  };

  /** Call this when blocks leave the active chain, highest first. */
  noteDisconnected(blocks: readonly BlockNode[]): void {
    this.entries.noteDisconnected(blocks);
    if (this.#deps.ruleSwitch.isOn) this.#forkPoint = blocks.at(-1)?.parent?.hash ?? this.#forkPoint;
  }

  /** Lets a node without a vote judge the proposer, so that it can tell its operator why the role has moved. */
  observe(): void {
    const { chain } = this.#deps;
    if (this.#base !== undefined && chain.isActive(this.#base.block)) this.choose(this.#reachedRound + 1);
  }

  /**
   * Ranks a branch for fork choice. The branch with the proposal comes first. A branch that this node would not prepare
   * ranks below the certified block itself. Chain work decides between branches of equal rank.
   */
  rankOf(tip: BlockNode): number {
    const base = this.#base;
    if (base === undefined || tip.height <= base.block.height) return 0;
    // During a sync, the tip can be millions of blocks above the certified block, which is too far to walk.
    const [next] = blocksOfBranch(this.#deps.chain, tip, base.block.height + 1, base.block.height + 2);
    if (next?.parent?.hash !== base.block.hash) return 0;
    if (this.needsOwnBlock || (this.#ratingOf(next, base) === 'wrong' && !this.#isBehind(base))) return -1;
    if (next.hash === this.#bestProposal(base)?.hash) return 1;
    // Undoing a long branch can take many rounds. Returning to it after a failed one would waste that work every time.
    return this.#forkPoint === base.block.hash && !this.#deps.chain.isActive(next) && !this.#isBehind(base) ? -1 : 0;
  }

  /**
   * A node that catches up receives old blocks long before the certified one, so their age says nothing. Presence
   * messages count too, because they can turn the rule on before the certificate arrives.
   */
  #isBehind(base: Base): boolean {
    return this.#deps.finality.missing !== undefined || this.#deps.ruleSwitch.vouchedHeight > base.block.height;
  }

  #situationIn(round: number, base: Base, proposer: string | undefined): Situation {
    const { chain, clock, finality, ruleSwitch, self } = this.#deps;
    const hash = this.#proposedHash(round, base);
    const proposed = hash === undefined ? undefined : chain.node(hash);
    const next = chain.nodeAt(base.block.height + 1);
    const selfOrOther = proposer === self ? 'self' : 'other';
    return {
      nowMs: clock.monotonicMs(),
      timeoutMs: this.timeoutMs,
      round,
      base,
      isBaseFinal: finality.final.hash === base.block.hash,
      progress: this.#progress,
      waitingSinceMs: this.#waiting?.round === round ? this.#waiting.sinceMs : undefined,
      proposer: proposer === undefined ? 'unknown' : selfOrOther,
      presence: ruleSwitch.live.find(({ name }) => name === proposer),
      proposal: proposed && this.#candidateOf(proposed, base),
      next: next && this.#candidateOf(next, base),
      hasEntries: !this.#isAtHandover(base) && ruleSwitch.miners.length > 0 && this.entries.existAfter(base.block),
      complaintsSinceMs: this.#complaints.sinceMs,
      hasRecentComplaint: this.#complaints.isRecent,
      isPassedOver:
        proposer !== undefined &&
        this.#complaints.isPassedOver(proposer, ruleSwitch.miners, quorumOf(this.#names.length)),
      entries: this.entries,
      memberCount: this.#names.length,
      preparedCount: this.#names.filter((name) => (this.#prepareOf(name)?.round ?? 0) >= round).length,
    };
  }

  #candidateOf(block: BlockNode, base: Base): Candidate {
    return { block, rating: this.#ratingOf(block, base), isOwn: this.#deps.miner.isLastFound(block) };
  }

  #ratingOf(block: BlockNode, base: Base): Candidate['rating'] {
    const { chain, clock, isBarred } = this.#deps;
    // A proposal is exactly one block. A longer one would let the proposer choose its successor.
    if (block.parent?.hash !== base.block.hash) return 'unfit';
    const timeliness = timelinessOf(block, base.block, chain.params, clock.nowMs());
    return timeliness !== 'wrong' && (this.#isAtHandover(base) || isBarred(block)) ? 'unfit' : timeliness;
  }

  /** @param round the round in which this member is about to prepare. */
  #noteProgress(round = 0): void {
    const before = this.#progress;
    this.#progress = progressAfter(before, this.#base, this.#reachedRound, this.#deps.clock.monotonicMs());
    const { certified, term } = this.#progress;
    const hasNewBlock = certified.hash !== before.certified.hash;
    // A node that has skipped the decisive round cannot tell a handover from a failure.
    const hasSkipped = hasNewBlock && this.#openTerm === before.term?.number;
    if (before.term !== undefined && term !== undefined && !hasSkipped)
      this.#noteLosses(before.term.number, term.number);
    if (hasNewBlock) this.#suspicions.clear();
    this.#updatePace(hasNewBlock, round);
  }

  #updatePace(hasNewBlock: boolean, round: number): void {
    const { chain, clock, mempool, ruleSwitch } = this.#deps;
    const [base, nowMs, previous] = [this.#base, clock.monotonicMs(), this.#openTerm];
    if (base === undefined || this.#lacksOutcome) return;
    const term = termOf(Math.max(round, this.#reachedRound, base.round + 1), base);
    this.#openTerm = hasNewBlock ? term : Math.max(term, previous);
    if (hasNewBlock) this.#pace.succeed(this.entries.bytesOf(base.block), nowMs);
    else if (ruleSwitch.isOn && term > previous) this.#pace.fail(proposerOf(previous, this.#names) ?? '', nowMs);
    const hasEntries = mempool.size > 0 || mempool.isReturning;
    if (!hasEntries && chain.tip.hash === base.block.hash) this.#pace.rest();
    this.#pace.tick(hasEntries, nowMs);
  }

  #noteLosses(firstTerm: number, newTerm: number): void {
    for (let term = Math.max(firstTerm, newTerm - this.#names.length); term < newTerm; term++) {
      const member = proposerOf(term, this.#names) ?? '';
      // This node has no suspicion after a handover, if it missed the round, or if the rule was off.
      const reason = this.#suspicions.get(member);
      if (reason !== undefined) this.#deps.losses.note(member, reason);
    }
  }

  #bestProposal(base: Base): BlockNode | undefined {
    const blocks = this.proposals.flatMap((hash) => this.#deps.chain.node(hash) ?? []);
    return blocks.find((block) => isAcceptable(this.#candidateOf(block, base)));
  }

  #proposedHash(round: number, base: Base): Hash | undefined {
    const vote = this.#prepareOf(this.#proposerIn(round, base) ?? '');
    return vote?.round === round ? vote.hash : undefined;
  }

  #proposerIn(round: number, base: Base): string | undefined {
    return proposerOf(termOf(round, base), this.#names);
  }

  #prepareOf(member: string): Vote | undefined {
    return this.#deps.finality.votesOf(member).find(({ kind }) => kind === 'prepare');
  }

  #isAtHandover(base: Base): boolean {
    return (this.#deps.scan.handover?.block.height ?? Infinity) <= base.block.height;
  }

  /**
   * Whether the newest certificate or its block has yet to arrive. Until then, successful rounds look like failed ones.
   * A prepare names the round of its member's certificate, and counts once more members agree than may be faulty.
   */
  get #lacksOutcome(): boolean {
    const { certified, missing } = this.#deps.finality;
    const ahead = this.#names.filter((name) => (this.#prepareOf(name)?.source ?? 0) > certified.round);
    return missing !== undefined || ahead.length > this.#names.length - quorumOf(this.#names.length);
  }

  /** Undefined while the node lacks the certified block. */
  get #base(): Base | undefined {
    const { hash, round } = this.#deps.finality.certified;
    const block = this.#deps.chain.node(hash);
    return block && { block, round };
  }

  get #reachedRound(): number {
    const { certified, reachedRound } = this.#deps.finality;
    return Math.max(certified.round, reachedRound);
  }
}
