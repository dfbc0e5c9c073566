/*
 * How an entry becomes final. The node that accepts the entry sends it to the proposer, where it wakes the loop below.
 * The proposer rule (proposer/decision.ts) asks for a block, the miner finds one, and the new tip wakes the loop again.
 * The proposer now prepares its block, and that vote is the proposal. Each other member that has the block and the
 * proposal makes the block its tip and prepares it too. A quorum of prepares certifies the block. Every node then
 * follows its branch, the members commit to it, and the proposer may start on the next block. A quorum of commits makes
 * the block final. While the rule is off (proposer/rule-switch.ts), nobody proposes, and chain work selects the block.
 *
 * `Finality` counts the votes and knows which ones are safe to cast, `SigningGate` saves each vote before it may leave
 * the node, and `VoteGossip` carries the votes. This file drives them. A vote, block, entry, presence message or timer
 * that may change the outcome calls `#wake`. Within a list version, only `#step` reruns fork choice, casts votes and
 * announces final blocks. Each step publishes a `Plan`, which tells gossip, mining and the mempool what to do.
 */
import { isDeepStrictEqual } from 'node:util';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { Finality, type Turn, type Vote } from '../../../consensus/membership/finality.js';
import type { ForkRule } from '../../../../consensus/fork-choice.js';
import type { ListVersions } from '../../../consensus/membership/version.js';
import type { SignedVote } from '../../../consensus/membership/vote.js';
import type { Timer } from '../../../../node/base/common/time/clock.js';
import { Deadline } from '../../../../node/base/common/time/deadline.js';
import type { Alarms } from '../alarms.js';
import type { ApprovalScan } from '../list/approval-scan.js';
import type { Voters } from '../list/voters.js';
import type { MemberDeps } from '../member-deps.js';
import { blockTimeoutMs } from '../proposer/mining-time.js';
import type { Presence } from '../proposer/presence.js';
import { ProposerRule } from '../proposer/proposer-rule.js';
import type { RoleLosses } from '../proposer/role-losses.js';
import type { RuleSwitch } from '../proposer/rule-switch.js';
import type { PastVotes } from '../record/past-votes.store.js';
import type { RecordRebuild } from '../record/record-rebuild.js';
import type { SigningGate, VotingState } from '../record/signing-gate.js';
import type { KeptVotes } from '../record/vote-file.js';
import { FinalBlockWait } from './final-block-wait.js';
import { barredBlocks, forkRuleOf, votablePartOf } from './fork-rule.js';
import { planByWork, planWithProposer, type Facts, type Plan } from './plan.js';
import { RecordCompletion } from './record-completion.js';
import { roundSupplyOf, type RoundSupply } from './round-supply.js';
import { FIRST_TIMEOUT_MS, RoundTimer } from './round-timer.js';
import { SavedOutcome } from './saved-outcome.js';

export interface VotingDeps extends Omit<MemberDeps, 'config' | 'database'> {
  readonly alarms: Alarms;
  readonly gate: SigningGate;
  readonly losses: RoleLosses;
  readonly pastVotes: PastVotes;
  readonly presence: Presence;
  readonly rebuild: RecordRebuild;
  readonly ruleSwitch: RuleSwitch;
  readonly scan: ApprovalScan;
  readonly versions: ListVersions;
  readonly voters: Voters;
  /** Called when the loop has ended. It may stop and replace this object. */
  readonly onIdle: () => void;
}

/**
 * Why a step is due. After `votes` or a `review`, fork choice may prefer another tip. A `timeout` ends the round while
 * the proposer rule is off.
 */
type Cause = 'change' | 'votes' | 'review' | 'timeout';

/** Runs the rounds of one version of the member list. */
export class Voting {
  readonly forkRule: ForkRule;
  readonly rule: ProposerRule;
  readonly #deps: VotingDeps;
  readonly #finality: Finality<SignedVote>;
  readonly #timer: RoundTimer;
  readonly #ruleDeadline: Deadline;
  readonly #saved: SavedOutcome;
  readonly #completion: RecordCompletion;
  readonly #finalBlockWait: FinalBlockWait;
  #plan: Plan;
  #isOverdue = false;
  #finalAtMs = -Infinity;
  #hasHeardMembers = false;
  /** Whether the mempool had entries in the last step. */
  #sawEntries = false;
  #due = new Set<Cause>();
  #isStepping = false;
  #isStopped = false;
  #scanTimer: Timer | undefined;
  #unsubscribe: (() => void)[] = [];

  constructor(deps: VotingDeps, record: KeptVotes | undefined) {
    this.#deps = deps;
    const { chain, clock, gate, versions, pastVotes, ruleSwitch, scan, voters } = deps;
    const finality = new Finality<SignedVote>({
      lists: listsOf(voters.names, record),
      self: gate.member,
      chain: votablePartOf(chain, scan),
      genesis: voters.version.block,
      record,
    });
    this.#finality = finality;
    // If the record is lost or old, the database still has the last final block's commits.
    finality.addVotes(pastVotes.lastFinal().filter(({ round }) => round > finality.final.round));
    const state = (): VotingState => this.state;
    this.#saved = new SavedOutcome({ ...deps, finality, state });
    this.#completion = new RecordCompletion({ ...deps, finality, isStopped: () => this.#isStopped, state });
    this.#finalBlockWait = new FinalBlockWait(clock, (hash) => chain.node(hash) !== undefined);
    this.#timer = new RoundTimer(clock, () => this.#onTimeout());
    this.#ruleDeadline = new Deadline(clock, () => this.#wake('change'));
    const isBarred = (block: BlockNode): boolean =>
      barredBlocks(chain, versions).some(({ hash }) => hash === block.hash);
    const isLagging = (): boolean => this.#plan.lagBytes > 0;
    this.rule = new ProposerRule({ ...deps, finality, isBarred, isLagging, names: voters.names, self: gate.member });
    const ruleIfOn = (): ProposerRule | undefined => (ruleSwitch.isOn ? this.rule : undefined);
    this.forkRule = forkRuleOf(chain, versions, finality, () => this.finalBlock, ruleIfOn);
    this.#plan = this.#nextPlan();
  }

  get plan(): Plan {
    return this.#plan;
  }

  get finalBlock(): BlockNode {
    return this.#saved.finalBlock;
  }

  get finalRound(): number {
    return this.#finality.final.round;
  }

  get certifiedHash(): Hash {
    return this.#finality.certified.hash;
  }

  /** Whether this node's member takes part in ordinary rounds. The reserved rounds go by chain work. */
  get canVote(): boolean {
    const { gate, rebuild } = this.#deps;
    const isGateOpen = rebuild.isComplete && this.contradiction === undefined && gate.diskFailure === undefined;
    return isGateOpen && roundSupplyOf(this.round, false) === 'available';
  }

  get certifiedRound(): number {
    return this.#finality.certified.round;
  }

  /** The highest round that is certified, or in which this member may have voted. */
  get round(): number {
    const { certified, forgotten, own } = this.#finality.record;
    return Math.max(certified.round, forgotten, ...own.map(({ round }) => round));
  }

  get roundSupply(): RoundSupply {
    return roundSupplyOf(this.round, this.#deps.scan.handover !== undefined);
  }

  /** The commits that made the highest block final. */
  get finalCommits(): readonly SignedVote[] {
    return this.#finality.final.votes;
  }

  /** A block that a quorum has voted for, although it conflicts with this node's final block. */
  get contradiction(): Hash | undefined {
    return this.#finality.contradiction?.hash;
  }

  /** Whether a round has timed out since the last block became final. */
  get isOverdue(): boolean {
    return this.#isOverdue && (!this.isTipFinal || this.missingBlock !== undefined);
  }

  get isTipFinal(): boolean {
    return this.#deps.chain.tip.hash === this.finalBlock.hash;
  }

  /**
   * The hash of a block that the members follow and that this node lacks. The node must fetch it even if its branch has
   * less work.
   */
  get missingBlock(): string | undefined {
    return this.#finality.missing?.hash;
  }

  /** The newest block that is known to be final, if this node lacks it. It may be the first block of this version. */
  get missingFinalBlock(): Hash | undefined {
    return this.#finality.missingFinal;
  }

  /** Whether a peer has sent votes or a member has responded in this version. */
  get hasHeardMembers(): boolean {
    return this.#hasHeardMembers;
  }

  /** Whether a list change is pending, which lasts until a block becomes final under the new list. */
  get isChangingList(): boolean {
    return this.#finality.lists.length > 1;
  }

  get state(): VotingState {
    return { ...this.#finality.record, lists: this.#finality.lists.map((list) => [...list]) };
  }

  /** The votes that bring a peer up to date with this node. */
  get view(): readonly SignedVote[] {
    const { contradiction, view, final, evidence } = this.#finality;
    if (contradiction === undefined) return view;
    const past = this.#deps.pastVotes.from(final.round);
    return [...view, ...past, ...[...evidence.values()].flat(), ...contradiction.votes];
  }

  hasVotedSinceFinal(member: string): boolean {
    return (this.lastVoteRoundOf(member) ?? 0) > this.finalRound;
  }

  lastVoteRoundOf(member: string): number | undefined {
    const rounds = this.#finality.votesOf(member).map(({ round }) => round);
    return rounds.length === 0 ? undefined : Math.max(...rounds);
  }

  /** Returns two votes that prove that the member equivocated, if any. */
  evidenceAgainst(member: string): readonly SignedVote[] | undefined {
    return this.#finality.evidence.get(member);
  }

  /** Reports whether exactly this vote is already known, in which case its signature has been verified. */
  isKnown(vote: SignedVote): boolean {
    return this.#finality
      .votesOf(vote.member)
      .some((known) => known.signature === vote.signature && isDeepStrictEqual(known, vote));
  }

  start(): void {
    const { chain, mempool, rebuild, ruleSwitch } = this.#deps;
    this.#unsubscribe = [
      chain.events.on('tip', ({ disconnected }) => {
        this.rule.noteDisconnected(disconnected);
        this.#wake('change');
      }),
      chain.events.on('block', ({ outcome }) => {
        // `tip` covers the active blocks, once per commit. A node that joins would otherwise run for every block.
        const isActive = 'node' in outcome && chain.isActive(outcome.node);
        if (!isActive && (this.missingBlock !== undefined || ruleSwitch.isOn)) this.#wake('change');
      }),
      mempool.events.on('added', () => {
        // Entries that join others change no decision.
        if (ruleSwitch.isOn && !this.#sawEntries) this.#wake('change');
      }),
      mempool.events.on('removed', () => (this.#sawEntries &&= mempool.size > 0)),
      // The mempool may have turned out to be empty, which ends the wait for a proposal.
      mempool.events.on('reconciled', () => this.#wake('change')),
    ];
    // A sole member needs no responses, and must count as a voter when the first step turns the proposer rule on.
    this.#completion.tryToComplete();
    // While the vote record is incomplete, the node may not know all final blocks. It therefore stays on its branch,
    // instead of switching to one with more work and possibly leaving a final block.
    this.#wake(rebuild.hasGap && chain.isActive(this.finalBlock) ? 'change' : 'votes');
  }

  stop(): void {
    this.#isStopped = true;
    this.#scanTimer?.cancel();
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#timer.stop();
    this.#ruleDeadline.cancel();
  }

  /**
   * Call this after news in a presence message. Also call it periodically, because presence expires and blocks grow too
   * old.
   */
  review(): void {
    this.#wake('review');
  }

  /** Accepts votes whose signatures have been verified. Returns the unseen votes, which should be relayed. */
  accept(votes: readonly SignedVote[]): readonly SignedVote[] {
    if (votes.length === 0) return [];
    this.#hasHeardMembers = true;
    const { chain, gate, pastVotes } = this.#deps;
    const before = this.#outcome;
    const unseen = this.#finality.addVotes(votes);
    if (this.#finality.contradiction !== undefined) {
      for (const vote of votes) this.#finality.compare(vote, [...votes, ...pastVotes.from(vote.round)]);
    }
    const own = unseen.filter(({ member }) => member === gate.member);
    if (own.length > 0) this.#completion.noteUnknownVotes(own);
    const isSameOutcome = own.length === 0 && this.#outcome.every((part, at) => part === before[at]);
    const isRoutine = isSameOutcome && unseen.length > 0 && this.canVote && !this.isChangingList;
    // A vote that needs no step can still close a gap.
    if (isRoutine && unseen.every((vote) => this.#isMerelyCounted(vote))) this.#plan = this.#nextPlan();
    else this.#wake(isRoutine && unseen.every(({ hash }) => hash === chain.tip.hash) ? 'change' : 'votes');
    return unseen;
  }

  /** Records that another member has sent all the votes that it knows. */
  noteResponse(member: string, hasLostVotes: boolean): void {
    this.#hasHeardMembers = true;
    this.#deps.rebuild.noteResponse(member, hasLostVotes);
    if (this.#completion.tryToComplete()) this.#wake('votes');
  }

  /** What the votes so far have established. */
  get #outcome(): readonly unknown[] {
    const { certified, contradiction, evidence, final, missing, reachedRound } = this.#finality;
    return [certified, contradiction, evidence.size, final, missing, reachedRound];
  }

  /**
   * Reports whether a vote matters only as a part of a quorum, and so needs no step of its own. Most votes are of this
   * kind: they are for a round that is already certified, or they agree with this member's prepare.
   */
  #isMerelyCounted({ hash, round }: Vote): boolean {
    const [own] = this.#finality.votesOf(this.#deps.gate.member ?? '');
    return round <= this.certifiedRound || (own?.round === round && own.hash === hash);
  }

  #onTimeout(): void {
    const { alarms, chain, clock, events, rebuild } = this.#deps;
    if (this.missingBlock !== undefined && chain.reports.pinnedBlockConflict !== undefined) {
      alarms.raisePinnedBlockConflict(chain.reports.pinnedBlockConflict);
    }
    const isStalled = clock.monotonicMs() - this.#finalAtMs >= FIRST_TIMEOUT_MS;
    this.#isOverdue = isStalled && (!this.isTipFinal || this.missingBlock !== undefined);
    events.emit('overdue', undefined);
    if (rebuild.awaitsCertificate && this.isTipFinal) events.emit('needsBlock', undefined);
    this.#wake('timeout');
  }

  /** Runs steps until none is due. A step's own effects, such as a new tip, arrive here too, and wait for their turn. */
  #wake(cause: Cause): void {
    const { clock, events, faults, gate, onIdle, rebuild, scan } = this.#deps;
    this.#due.add(cause);
    if (this.#isStopped || this.#isStepping) return;
    this.#isStepping = true;
    try {
      while (this.#due.size > 0) {
        const causes = this.#due;
        this.#due = new Set();
        // A timeout applies to every step of the loop, because the first may only move the tip.
        this.#step(causes, cause === 'timeout');
      }
      this.#scanTimer?.cancel();
      if (scan.isBehind) this.#scanTimer = clock.after(0, () => this.#wake('change'));
    } catch (error) {
      faults.report(error as Error);
      // The node must still fetch what the votes name.
      this.#plan = this.#nextPlan();
    } finally {
      this.#isStepping = false;
    }
    // Reset the timeout, so that a failed save is retried soon.
    if (gate.diskFailure !== undefined) this.#timer.resetTimeout();
    const isDone = this.isTipFinal && this.missingBlock === undefined;
    this.#timer.watch(isDone && rebuild.isComplete && gate.diskFailure === undefined);
    events.emit('stepped', undefined);
    onIdle();
  }

  /**
   * One step. It is synchronous, never runs inside another, and is harmless if nothing has changed. Its order ensures:
   * 1. The tip reflects every known certificate before the member votes, because a vote must extend the certified block.
   * 2. The approvals on that branch are read before the member votes, so that no vote goes past a handover block.
   * 3. A vote is on disk before it is emitted.
   * 4. Fork choice runs again after the decision, because a proposer that must mine returns to the certified block.
   * 5. A final block is on disk before it is announced. After a crash, the node must not abandon a block that it
   *    reported as final, or forget a contradiction.
   * 6. The plan is published before a final block is announced, because the listeners read it.
   */
  #step(causes: ReadonlySet<Cause>, hasTimedOut: boolean): void {
    const { chain, events, ruleSwitch, scan } = this.#deps;
    if (causes.has('votes')) chain.branches.follow();
    this.#updateRule(causes.has('review'));
    this.#followCertificates();
    this.#raiseAlarms();
    scan.step();
    const votes = ruleSwitch.isOn ? this.#voteByRule() : this.#vote({ isOverdue: hasTimedOut });
    if (votes.length > 0) events.emit('votes', votes);
    if (ruleSwitch.isOn) this.#followProposal();
    const outcome = this.#saved.save(votes.length > 0);
    this.#plan = this.#nextPlan();
    if (outcome === 'failed') return;
    if (outcome === 'new final block') this.#announceFinal();
    this.#saved.keepCertificates();
    scan.noteFinal(this.finalBlock);
  }

  #nextPlan(): Plan {
    const { chain, gate, miner, ruleSwitch, voters } = this.#deps;
    const { certifiedHash, certifiedRound, finalBlock, finalRound, missingBlock, missingFinalBlock, rule } = this;
    const facts: Facts = {
      standing: { certifiedHash, certifiedRound, finalBlock, finalRound, missingBlock, missingFinalBlock },
      finalBlockWaitMs: this.#finalBlockWait.update(missingFinalBlock, rule.timeoutMs),
      self: gate.member,
      miners: ruleSwitch.miners,
      reports: ruleSwitch.live.filter(({ digest }) => digest === voters.digest),
      voteRounds: new Map(voters.names.map((name) => [name, this.lastVoteRoundOf(name) ?? 0])),
      blockBytes: rule.blockBytes,
      timeoutMs: rule.timeoutMs,
    };
    if (!ruleSwitch.isOn) {
      const turnMs = blockTimeoutMs(chain, miner);
      return planByWork({ ...facts, roundSupply: this.roundSupply, ruleState: ruleSwitch.state, turnMs });
    }
    const { needsOwnBlock, proposals, proposer } = rule;
    return planWithProposer({ ...facts, needsOwnBlock, proposals, proposer, vouchedHeight: ruleSwitch.vouchedHeight });
  }

  /** Turns the proposer rule on or off, and updates what it knows. */
  #updateRule(isReview: boolean): void {
    const { chain, events, mempool, presence, rebuild, ruleSwitch, voters } = this.#deps;
    const { isOn: wasOn, state: stateBefore } = ruleSwitch;
    ruleSwitch.update(voters.version, presence.live());
    const hasSwitched = wasOn !== ruleSwitch.isOn;
    // A proposer that has left a branch to mine its entries again must not return to it.
    const isTipDue = hasSwitched || (isReview && wasOn && !this.rule.needsOwnBlock);
    this.rule.begin(hasSwitched);
    // Syncs, relays and the window must follow the new mode and size before this step moves the tip.
    if (hasSwitched || this.rule.blockBytes !== this.#plan.blockBytes) this.#plan = this.#nextPlan();
    if (hasSwitched) events.emit('switched', undefined);
    if (isTipDue && !rebuild.hasGap) chain.branches.follow();
    this.#sawEntries = mempool.size > 0;
    if (!ruleSwitch.isOn) this.#ruleDeadline.cancel();
    // The timeout may have grown while the rule was off, and could then outlast the warm-up.
    if (ruleSwitch.state === 'warming-up' && stateBefore !== 'warming-up') this.#timer.resetTimeout();
  }

  /** Leaves the branches that a recovery has barred, and applies the certificates whose blocks have now arrived. */
  #followCertificates(): void {
    const { chain, rebuild, versions } = this.#deps;
    for (const block of barredBlocks(chain, versions))
      chain.branches.leave(block, 'were dropped by `minichain member recover`');
    if (this.missingBlock !== undefined) {
      this.#finality.onBlocks();
      chain.branches.follow();
    }
    if (rebuild.isComplete || !this.#completion.tryToComplete()) return;
    // The other members' votes may have made a block on another branch final, and this member now counts for the rule.
    chain.branches.follow();
    this.#due.add('change');
  }

  #voteByRule(): readonly SignedVote[] {
    const { clock, gate } = this.#deps;
    const { choose, roundEndMs } = this.rule;
    const isOverdue = clock.monotonicMs() >= roundEndMs;
    const votes = this.#vote({ isOverdue, choose });
    if (gate.member === undefined) this.rule.observe();
    this.#ruleDeadline.set(Math.min(this.rule.wakeAtMs, isOverdue ? Infinity : roundEndMs));
    // This member's own vote may have brought a quorum into a round without a certificate, which starts a timeout.
    if (votes.length > 0 && this.#finality.reachedRound > this.certifiedRound) this.#due.add('change');
    return votes;
  }

  #followProposal(): void {
    const { chain, gate, rebuild } = this.#deps;
    if (!rebuild.hasGap && this.rule.prefersOtherTip) chain.branches.follow();
    // A block arrives while its proposer is still saving the proposal, so this sync costs the round no time.
    const isNext = chain.tip.parent?.hash === this.certifiedHash;
    if (isNext && gate.member !== undefined && gate.diskFailure === undefined) gate.syncBlocks();
  }

  #vote(turn: Turn): readonly SignedVote[] {
    if (this.roundSupply === 'reserved') return [];
    return this.#deps.gate.vote({
      state: () => this.state,
      cast: (sign) => {
        const undo = this.#finality.savepoint();
        try {
          return { undo, votes: this.#finality.next(sign, turn) };
        } catch (error) {
          // The proposer rule reads blocks, which can fail after a first vote has been counted but not saved.
          undo();
          throw error;
        }
      },
    });
  }

  #announceFinal(): void {
    this.#finalAtMs = this.#deps.clock.monotonicMs();
    this.#isOverdue = false;
    this.#timer.resetTimeout();
    this.#deps.events.emit('final', this.finalBlock);
  }

  #raiseAlarms(): void {
    const { contradiction, evidence } = this.#finality;
    for (const member of evidence.keys()) this.#deps.alarms.raiseEquivocation(member);
    if (contradiction !== undefined) this.#deps.alarms.raiseContradiction(contradiction.hash);
  }
}

/** Returns the current list, followed by the previous list if the change has not become final yet. */
function listsOf(names: readonly string[], record: KeptVotes | undefined): (readonly string[])[] {
  const before = record?.lists[0];
  if (record === undefined || before === undefined) return [names];
  return isDeepStrictEqual(before.toSorted(), names.toSorted()) ? [...record.lists] : [names, before];
}
