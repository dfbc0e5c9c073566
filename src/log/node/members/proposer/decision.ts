/*
 * What a member prepares while the proposer rule is on. `decide` reads no clock and changes nothing: the state and the
 * time go in, and the block to prepare, whether to mine and when to wake up come out.
 *
 * The proposer's own prepare is its proposal, and the others repeat it if its block is acceptable. No message deposes a
 * proposer. A member that gives up on it prepares the certified block again. If a quorum does so, the round ends without
 * a new block, and that alone gives the next round to the next member (see `termOf`). If the votes are split, the round
 * times out (see `roundEndMs`), with the same effect.
 *
 * So when the proposer dies, nothing happens as long as the network is idle. A new entry that gets no block is soon sent
 * to all members (see `EntryHold`). They give up after one timeout, or at once if the proposer's presence has expired.
 * The next member finds that it is the proposer, mines the entries on the certified block, and keeps the role for as
 * long as its rounds succeed and nobody complains (see complaints.ts). A wrong decision here costs only time, because
 * `Finality` refuses every unsafe vote.
 */
import type { BlockNode } from '../../../../consensus/block-tree.js';
import { quorumOf } from '../../../consensus/membership/finality.js';
import type { LossReason } from '../members-schemas.js';
import type { LiveMember } from './presence.js';
import { termOf, type Base, type Progress } from './terms.js';
import type { Timeliness } from './timeliness.js';
import type { WaitingEntries } from './waiting-entries.js';

/** A proposer resigns when a complaint has lasted for this many timeouts of its term. */
const MIN_TERM_TIMEOUTS = 4;
/**
 * A complaint that has outlasted a handover probably has another cause than the proposer. A term therefore lasts as
 * long as the complaint had before it, up to this many timeouts.
 */
const MAX_TERM_TIMEOUTS = 12;
/** The others wait this much longer, because nodes hear of a complaint at different times. */
const GRACE_TIMEOUTS = 1;
/** The pause before a block that is empty, or that is forced ahead of the clock. */
const SLOW_SPACING_MS = 200;

export interface Candidate {
  readonly block: BlockNode;
  /** A block is `unfit` if it is not a child of the certified block, follows the handover block, or is barred. */
  readonly rating: Timeliness | 'unfit';
  /** Whether it is the last block that this node has mined. */
  readonly isOwn: boolean;
}

/** All times are monotonic. */
export interface Situation {
  readonly nowMs: number;
  readonly timeoutMs: number;
  readonly round: number;
  readonly base: Base;
  readonly isBaseFinal: boolean;
  readonly progress: Progress;
  /** From the previous decision in this round. */
  readonly waitingSinceMs: number | undefined;
  /** `unknown` while the node lacks the newest certified block, whose height selects the proposer. */
  readonly proposer: 'self' | 'other' | 'unknown';
  /** The proposer's presence, unless it has expired. */
  readonly presence: Pick<LiveMember, 'canVote' | 'mines'> | undefined;
  /** The block that the proposer has prepared in this round, once it has arrived. */
  readonly proposal: Candidate | undefined;
  /** The block above the certified one in the active chain. */
  readonly next: Candidate | undefined;
  /** Whether entries wait for a block that some member could mine. */
  readonly hasEntries: boolean;
  /** The start of each complaint. */
  readonly complaintsSinceMs: readonly number[];
  readonly hasRecentComplaint: boolean;
  /** Whether the proposer has lost its turn by its own complaint. */
  readonly isPassedOver: boolean;
  /** Read-only queries. They may read blocks, so they run only when the decision depends on them. */
  readonly entries: Pick<WaitingEntries, 'existAfter' | 'isEmpty'>;
  readonly memberCount: number;
  /** The number of members that have prepared in this round or a later one. */
  readonly preparedCount: number;
}

export interface Decision {
  /** The proposal, or the certified block to pass the role on. Without it, the member does not vote yet. */
  readonly prepare?: BlockNode;
  /** Whether this node must mine a block on the certified one. */
  readonly mines?: boolean;
  /** The time at which the decision changes even if nothing else does. */
  readonly wakeAtMs?: number;
  /** Since when the member has waited for an acceptable proposal. */
  readonly waitingSinceMs?: number | undefined;
  /** The reason to report if the proposer loses the role after this round. A handover has none. */
  readonly suspicion?: LossReason | undefined;
}

export function decide(situation: Situation): Decision {
  const { base, proposer, waitingSinceMs } = situation;
  if (proposer === 'unknown') return passRoleAfter(situation.timeoutMs, situation);
  const proposal = proposer === 'self' ? ownProposal(situation) : situation.proposal;
  const hasProposal = proposal !== undefined && isAcceptable(proposal);
  const hasResigned = situation.proposal?.block.hash === base.block.hash && mayResign(situation);
  if (!hasProposal && !hasResigned && isIdle(situation)) return {};
  if (hasResigned || mustHandOver(situation)) return { prepare: base.block, waitingSinceMs };
  if (!hasProposal) return awaitProposal(proposal, situation);
  if (isTermOver(GRACE_TIMEOUTS, situation)) {
    return { prepare: base.block, suspicion: 'omitted-entry', waitingSinceMs };
  }
  return { ...accept(proposal, situation), waitingSinceMs };
}

export function isAcceptable({ rating }: Candidate): boolean {
  return rating === 'timely' || rating === 'forced';
}

function mustHandOver(situation: Situation): boolean {
  if (!hasServed(situation)) return situation.isPassedOver;
  return situation.proposer === 'self' && isTermOver(0, situation);
}

/** Otherwise a proposer that prepares the certified block has failed. */
function mayResign(situation: Situation): boolean {
  return hasServed(situation) && situation.hasRecentComplaint;
}

/**
 * The time counts up to the last new block, so that the proposer resigns at the start of a round. Each complaint has its
 * own limit. If only the oldest counted, its end could cut the term short in mid-round, with no time left to resign.
 */
function isTermOver(graceTimeouts: number, situation: Situation): boolean {
  const { complaintsSinceMs, progress, timeoutMs } = situation;
  const { certified, term } = progress;
  if (term === undefined || !hasServed(situation)) return false;
  return complaintsSinceMs.some((sinceMs) => {
    const startMs = Math.max(term.sinceMs, sinceMs);
    const earlierTimeouts = (startMs - sinceMs) / timeoutMs;
    const timeouts = Math.min(MAX_TERM_TIMEOUTS, Math.max(MIN_TERM_TIMEOUTS, earlierTimeouts));
    return certified.sinceMs - startMs >= (timeouts + graceTimeouts) * timeoutMs;
  });
}

/**
 * Reports whether a block has been certified in the term of this round. Terms count from certificates, because a proposer
 * that withholds its votes can make a member believe for a moment that the role has moved.
 */
function hasServed({ base, progress: { term }, round }: Situation): boolean {
  return term !== undefined && term.number === termOf(round, base) && term.hasBlock;
}

/** Entries come first. Without any, or without `auto_mine`, the proposer takes a block from `POST /mine`. */
function ownProposal({ entries, hasEntries, next }: Situation): Candidate | undefined {
  if (next === undefined || !hasEntries) return next;
  return isAcceptable(next) && (next.isOwn || !entries.existAfter(next.block)) ? next : undefined;
}

function accept({ block, rating }: Candidate, { entries, nowMs, progress }: Situation): Decision {
  const needsPause = entries.isEmpty(block) || rating === 'forced';
  const atMs = needsPause ? progress.certified.sinceMs + SLOW_SPACING_MS : nowMs;
  return { ...prepareAt(atMs, block, nowMs), suspicion: 'no-quorum' };
}

/** An idle network runs no timer. One member's vote does not start it either, because that member may be faulty. */
function isIdle({ hasEntries, isBaseFinal, memberCount, next, preparedCount }: Situation): boolean {
  if (hasEntries || !isBaseFinal || (next !== undefined && isAcceptable(next))) return false;
  return preparedCount <= memberCount - quorumOf(memberCount);
}

function awaitProposal(proposal: Situation['proposal'], situation: Situation): Decision {
  const { hasEntries, presence, proposer, timeoutMs } = situation;
  if (presence === undefined) return { ...passRoleAfter(0, situation), suspicion: 'no-heartbeat' };
  if (!presence.canVote || (hasEntries && !presence.mines)) {
    return { ...passRoleAfter(0, situation), suspicion: 'cannot-propose' };
  }
  const decision = { ...passRoleAfter(timeoutMs, situation), mines: proposer === 'self' && hasEntries };
  if (proposal?.rating === 'wrong') return { ...decision, suspicion: 'wrong-time' };
  // The votes that follow a resignation can overtake it.
  return decision.prepare === undefined && mayResign(situation) ? decision : { ...decision, suspicion: 'no-block' };
}

function passRoleAfter(waitMs: number, { base, nowMs, waitingSinceMs = nowMs }: Situation): Decision {
  return { ...prepareAt(waitingSinceMs + waitMs, base.block, nowMs), waitingSinceMs };
}

function prepareAt(atMs: number, block: BlockNode, nowMs: number): Decision {
  return nowMs >= atMs ? { prepare: block } : { wakeAtMs: atMs };
}
