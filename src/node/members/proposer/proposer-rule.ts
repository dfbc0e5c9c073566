import type { BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import { quorumOf, type Finality, type Vote } from '../../../consensus/finality.js';
import type { Clock } from '../../base/common/clock.js';
import type { ChainService } from '../../core/chain/chain.service.js';
import { blocksOfBranch } from '../../core/chain/views/active-ancestor.js';
import type { LossReason } from '../members-schemas.js';
import type { RoleLosses } from './role-losses.js';
import type { RuleSwitch } from './rule-switch.js';
import { proposerOf, termOf, type Base } from './terms.js';
import { timelinessOf } from './timeliness.js';
import type { WaitingEntries } from './waiting-entries.js';

const MAX_TIMEOUT_FACTOR = 16;
/** How many timeouts a proposer may leave an entry out. The second limit applies if its block is full. */
const OMISSION_TIMEOUTS = 3;
const BACKLOG_TIMEOUTS = 10;
/** The pause before a block that is empty, or that is forced ahead of the clock. */
const SLOW_SPACING_MS = 200;

export interface ProposerRuleDeps {
  readonly chain: ChainService;
  readonly clock: Clock;
  readonly entries: WaitingEntries;
  readonly finality: Pick<Finality<Vote>, 'certified' | 'final' | 'missing' | 'reachedRound' | 'votesOf'>;
  readonly losses: RoleLosses;
  readonly ruleSwitch: RuleSwitch;
  readonly names: readonly string[];
  readonly self: string | undefined;
  /** Returns the handover block, beyond which nobody votes. */
  readonly handover: () => BlockNode | undefined;
  /** Reports whether a recovery has barred the block. */
  readonly isBarred: (block: BlockNode) => boolean;
  readonly isOwnBlock: (block: BlockNode) => boolean;
  /** Returns how long to wait for a proposal, and then for a certificate. */
  readonly timeoutMs: () => number;
}

/** A value, and the monotonic time since which it has been the same. */
interface Lasting<Value> {
  readonly value: Value;
  readonly sinceMs: number;
}

/**
 * Decides which block a member prepares while the proposer rule is on, and when it gives up a round. The proposer's own
 * prepare is its proposal. Preparing the certified block again passes the role on. This class saves nothing: safety
 * remains the job of `Finality`. proto/README.md describes the rule.
 */
export class ProposerRule {
  readonly #deps: ProposerRuleDeps;
  readonly #names: readonly string[];
  /** The certified block, and the round that was reached when this node got it. */
  #certified = { hash: '', round: 0, sinceMs: 0 };
  /** The term of the round after the last certificate. */
  #term: Lasting<number> | undefined;
  #reached: Lasting<number> = { value: 0, sinceMs: 0 };
  /** The round in which this node waits for a proposal. `sinceMs` is Infinity while the network is idle. */
  #waiting: Lasting<number> = { value: 0, sinceMs: Infinity };
  /** What this node last saw of each proposer since the last new block. It becomes the reason if the role moves on. */
  readonly #suspicions = new Map<string, LossReason>();
  #miningOn: BlockNode | undefined;
  #dueMs = Infinity;

  constructor(deps: ProposerRuleDeps) {
    this.#deps = deps;
    this.#names = deps.names.toSorted();
  }

  /** The proposer of the round after the last certificate. */
  get proposer(): string | undefined {
    const base = this.#base;
    return base && this.#proposerIn(base.round + 1, base);
  }

  /** Whether this member is the proposer and waits for its miner. The certified block must then be the tip. */
  get needsOwnBlock(): boolean {
    return this.#miningOn?.hash === this.#deps.finality.certified.hash;
  }

  /** The monotonic time at which the decisions since `begin` may change by themselves. */
  get dueMs(): number {
    return this.#dueMs;
  }

  /** The hashes that the proposers of the open rounds have prepared, latest round first. */
  get proposals(): Hash[] {
    const base = this.#base;
    if (base === undefined) return [];
    const reached = this.#reachedRound;
    const open = reached > base.round ? [reached + 1, reached] : [reached + 1];
    return open.flatMap((round) => this.#proposedHash(round, base) ?? []);
  }

  /** The time counts from the quorum's votes, not from this member's, so that all enter the next round together. */
  get isOverdue(): boolean {
    const isOpen = this.#reached.value > this.#deps.finality.certified.round;
    return isOpen && this.#hasPassed(this.#reached.sinceMs + this.#timeoutMs);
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

  /** Call this at the start of each step, also while the rule is off. */
  begin(): void {
    this.#miningOn = undefined;
    this.#dueMs = Infinity;
    if (!this.#deps.ruleSwitch.isOn) this.#waiting = { value: 0, sinceMs: Infinity };
    this.#noteProgress();
  }

  /** Returns the block to prepare in `round`: the proposal, or the certified block. Returns undefined to wait. */
  readonly choose = (round: number): Hash | undefined => {
    this.#noteProgress();
    const base = this.#base;
    if (round !== this.#waiting.value) this.#waiting = { value: round, sinceMs: Infinity };
    return base && this.#decide(round, base)?.hash;
  };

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
    if (this.needsOwnBlock || (this.#timelinessOf(next, base) === 'wrong' && !this.#isBehind(base))) return -1;
    return next.hash === this.#bestProposal(base)?.hash ? 1 : 0;
  }

  /**
   * A node that catches up receives old blocks long before the certified one, so their age says nothing. Heartbeats count
   * too, because they can turn the rule on before the certificate arrives.
   */
  #isBehind(base: Base): boolean {
    return this.#deps.finality.missing !== undefined || this.#deps.ruleSwitch.vouchedHeight > base.block.height;
  }

  #decide(round: number, base: Base): BlockNode | undefined {
    const { chain, entries, finality, ruleSwitch, self } = this.#deps;
    const proposer = this.#proposerIn(round, base);
    const hasEntries = !this.#isAtHandover(base) && ruleSwitch.miners.length > 0 && entries.existAfter(base.block);
    // Without the newest certified block, this node cannot tell who proposes.
    if (proposer === undefined || finality.missing !== undefined) return this.#passAfter(this.#timeoutMs, base);

    const hash = this.#proposedHash(round, base);
    const block = proposer === self ? this.#ownProposal(hasEntries, base) : hash && chain.node(hash);
    if (block && this.#isAcceptable(block, base)) {
      const omits = proposer !== self && hasEntries && this.#omitsEntry(block, round, base);
      this.#suspicions.set(proposer, omits ? 'omitted-entry' : 'no-quorum');
      if (omits) return base.block;
      return this.#needsPause(block, base) && !this.#hasPassed(this.#certified.sinceMs + SLOW_SPACING_MS)
        ? undefined
        : block;
    }
    if (!hasEntries && this.#isIdle(round, base)) {
      this.#waiting = { value: round, sinceMs: Infinity };
      return undefined;
    }
    const excuse = this.#whyNot(proposer, hasEntries);
    const isMisdated = block && block.parent?.hash === base.block.hash && this.#timelinessOf(block, base) === 'wrong';
    this.#suspicions.set(proposer, excuse ?? (isMisdated ? 'wrong-time' : 'no-block'));
    const isProposed = hash !== undefined && block === undefined && !this.#isOmissionNear(base);
    const processingMs = entries.processingMs(base.block, isProposed);
    return this.#passAfter(excuse === undefined ? this.#timeoutMs + processingMs : 0, base);
  }

  /** Entries come first. Without any, or without `auto_mine`, the proposer takes a block from `POST /mine`. */
  #ownProposal(hasEntries: boolean, base: Base): BlockNode | undefined {
    const { chain, entries, isOwnBlock, ruleSwitch, self = '' } = this.#deps;
    const next = chain.nodeAt(base.block.height + 1);
    if (!hasEntries) return next;
    if (next && this.#isAcceptable(next, base) && (isOwnBlock(next) || !entries.existAfter(next))) return next;
    if (ruleSwitch.miners.includes(self)) this.#miningOn = base.block;
    return undefined;
  }

  /** An idle network runs no timer. One member's vote does not start it either, because that member may be faulty. */
  #isIdle(round: number, base: Base): boolean {
    const { chain, finality } = this.#deps;
    const next = chain.nodeAt(base.block.height + 1);
    if (finality.final.hash !== base.block.hash || (next && this.#isAcceptable(next, base))) return false;
    const voters = this.#names.filter((name) => (this.#prepareOf(name)?.round ?? 0) >= round).length;
    return voters <= this.#names.length - quorumOf(this.#names.length);
  }

  #passAfter(waitMs: number, base: Base): BlockNode | undefined {
    const sinceMs = Math.min(this.#waiting.sinceMs, this.#deps.clock.monotonicMs());
    this.#waiting = { ...this.#waiting, sinceMs };
    return this.#hasPassed(sinceMs + waitMs) ? base.block : undefined;
  }

  /** Returns the reason why waiting for this proposer is pointless, if there is one. */
  #whyNot(proposer: string, hasEntries: boolean): LossReason | undefined {
    const member = this.#deps.ruleSwitch.live.find(({ name }) => name === proposer);
    if (member === undefined) return 'no-heartbeat';
    return member.canVote && (member.mines || !hasEntries) ? undefined : 'cannot-propose';
  }

  /** A proposal is exactly one block. A longer one would let the proposer choose its successor. */
  #isAcceptable(block: BlockNode, base: Base): boolean {
    if (block.parent?.hash !== base.block.hash || this.#isAtHandover(base)) return false;
    return this.#timelinessOf(block, base) !== 'wrong' && !this.#deps.isBarred(block);
  }

  /**
   * A new proposer starts afresh. Its time counts from a certificate, because a proposer that withholds its votes can
   * make a member believe for a moment that the role has moved.
   */
  #omitsEntry(block: BlockNode, round: number, base: Base): boolean {
    const { clock, entries } = this.#deps;
    if (termOf(round, base) !== this.#term?.value) return false;
    const timeouts = entries.loadOf(block) === 'full' ? BACKLOG_TIMEOUTS : OMISSION_TIMEOUTS;
    const cutoffMs = clock.monotonicMs() - timeouts * this.#timeoutMs;
    return this.#term.sinceMs <= cutoffMs && entries.isOneOmitted(block, cutoffMs);
  }

  /** The extra time for a block that the proposer may never send must not exceed its time for including an entry. */
  #isOmissionNear(base: Base): boolean {
    const { clock, entries } = this.#deps;
    const waitStartMs = Math.min(this.#waiting.sinceMs, clock.monotonicMs());
    return entries.isOneOmitted(base.block, waitStartMs - this.#timeoutMs);
  }

  #needsPause(block: BlockNode, base: Base): boolean {
    return this.#deps.entries.loadOf(block) === 'empty' || this.#timelinessOf(block, base) === 'forced';
  }

  #noteProgress(): void {
    const base = this.#base;
    const sinceMs = this.#deps.clock.monotonicMs();
    const round = this.#reachedRound;
    if (round !== this.#reached.value) this.#reached = { value: round, sinceMs };
    if (base === undefined) return;
    const isNewBlock = base.block.hash !== this.#certified.hash;
    if (isNewBlock) this.#certified = { hash: base.block.hash, round, sinceMs };
    const term = termOf(base.round + 1, base);
    if (term !== this.#term?.value) {
      this.#noteLosses(this.#term?.value ?? term, term);
      this.#term = { value: term, sinceMs };
    }
    if (isNewBlock) this.#suspicions.clear();
  }

  #noteLosses(firstTerm: number, newTerm: number): void {
    for (let term = Math.max(firstTerm, newTerm - this.#names.length); term < newTerm; term++) {
      const member = proposerOf(term, this.#names) ?? '';
      // This node has no suspicion if it missed the round, or if the rule was off.
      const reason = this.#suspicions.get(member);
      if (reason !== undefined) this.#deps.losses.note(member, reason);
    }
  }

  #bestProposal(base: Base): BlockNode | undefined {
    const blocks = this.proposals.flatMap((hash) => this.#deps.chain.node(hash) ?? []);
    return blocks.find((block) => this.#isAcceptable(block, base));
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
    return (this.#deps.handover()?.height ?? Infinity) <= base.block.height;
  }

  #timelinessOf(block: BlockNode, base: Base): ReturnType<typeof timelinessOf> {
    return timelinessOf(block, base.block, this.#deps.chain.params, this.#deps.clock.nowMs());
  }

  /** Undefined while the node lacks the certified block. */
  get #base(): Base | undefined {
    const { hash, round } = this.#deps.finality.certified;
    const block = this.#deps.chain.node(hash);
    return block && { block, round };
  }

  /** The highest round that is certified, or that a quorum has prepared in or passed. */
  get #reachedRound(): number {
    const { certified, reachedRound } = this.#deps.finality;
    return Math.max(certified.round, reachedRound);
  }

  /** Doubles whenever all members have had a turn without a new block, so that slow links still succeed. */
  get #timeoutMs(): number {
    const rotations = Math.floor(Math.max(0, this.#reached.value - this.#certified.round) / this.#names.length);
    return this.#deps.timeoutMs() * Math.min(MAX_TIMEOUT_FACTOR, 2 ** rotations);
  }

  #hasPassed(atMs: number): boolean {
    if (this.#deps.clock.monotonicMs() >= atMs) return true;
    this.#dueMs = Math.min(this.#dueMs, atMs);
    return false;
  }
}
