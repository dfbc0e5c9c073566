import { quorumOf } from '../../../consensus/membership/finality.js';
import type { LogHealth, MemberCondition, MemberView } from '../members-schemas.js';
import { describeHealth, type DescribedMember } from './describe-health.js';

/** Long enough for the members to replace a failed proposer. */
const STALL_SECONDS = 20;

export interface HealthFacts {
  readonly members: readonly DescribedMember[];
  readonly isSplit: boolean;
  readonly isBehind: boolean;
  /** Whether a block from the future keeps the chain from growing. */
  readonly hasFutureBlock: boolean;
  readonly waitingSeconds: number;
}

export function conditionOf(
  { canVote, hasSameList, missingSince }: Pick<MemberView, 'canVote' | 'hasSameList' | 'missingSince'>,
  isBehind: boolean,
): MemberCondition {
  if (missingSince !== null) return 'unreachable';
  if (hasSameList === false) return 'other-list';
  if (canVote === false) return 'cannot-vote';
  if (isBehind) return 'behind';
  return canVote || hasSameList ? 'voting' : 'unknown';
}

export function healthOf(facts: HealthFacts): LogHealth {
  const { members, waitingSeconds } = facts;
  const voting = members.filter(({ state }) => state === 'voting').length;
  const quorum = quorumOf(members.length);
  const margin = voting - quorum;
  const health = { state: stateOf(facts, margin), voting, quorum, margin, waitingSeconds };
  return { ...health, text: describeHealth(health, members) };
}

function stateOf(facts: HealthFacts, margin: number): LogHealth['state'] {
  const { members } = facts;
  if (facts.isSplit) return 'split';
  const others = members.filter(({ isOwn }) => !isOwn);
  if (others.length > 0 && others.every(({ state }) => state === 'unreachable')) return 'cut-off';
  if (facts.isBehind) return 'behind';
  if (members.some(({ state }) => state === 'unknown')) return 'starting';
  if (margin < 0) return 'no-quorum';
  if (facts.hasFutureBlock || facts.waitingSeconds >= STALL_SECONDS) return 'stalled';
  return members.every(({ state }) => state === 'voting') ? 'healthy' : 'degraded';
}
