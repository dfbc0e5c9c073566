import { inLargestUnit, list, plural } from '../../../../common/text/words.js';
import type { LogHealth, MemberCondition, MemberView } from '../members-schemas.js';

export type DescribedMember = Pick<MemberView, 'name' | 'isOwn' | 'lastSeen' | 'state' | 'missingSeconds'>;

const FAULTS: Record<Exclude<MemberCondition, 'voting' | 'unreachable'>, string> = {
  'cannot-vote': 'is reachable but cannot vote',
  behind: 'lacks final blocks',
  'other-list': 'has a different member list',
  unknown: 'has not responded yet',
};

export function describeHealth(health: Omit<LogHealth, 'text'>, members: readonly DescribedMember[]): string {
  const { state, margin, quorum, voting, waitingSeconds } = health;
  const faults = list(members.flatMap((member) => faultOf(member) ?? []));
  const wait = waitingSeconds > 0 ? `has become final for ${durationOf(waitingSeconds)}` : 'becomes final';
  const voters = voting === 1 ? 'The only member votes' : 'All members vote';
  const texts: Record<LogHealth['state'], string> = {
    split: 'The log is split: two final blocks contradict each other. The operators have to decide.',
    'cut-off': `Nothing becomes final on this node: it is cut off, or the log has stopped. ${faults}.`,
    behind: 'This node lacks blocks that the members have made final, so it does not show the newest entries.',
    starting: `The state of the log is not known yet: ${faults}.`,
    'no-quorum': `Nothing becomes final: the log needs ${plural(quorum, 'voting member')} and has ${voting}. ${faults}.`,
    stalled: `Nothing ${wait}, although enough members are reachable.${faults && ` ${faults}.`}`,
    degraded: `Entries become final. ${faults}; ${describeMargin(margin, 'more failure')}.`,
    healthy: `Entries become final. ${voters}; ${describeMargin(margin, 'failure')}.`,
  };
  return texts[state];
}

function describeMargin(margin: number, failure: string): string {
  return margin === 0 ? `one ${failure} would stop the log` : `the log can survive ${plural(margin, failure)}`;
}

function faultOf({ name, state, lastSeen, missingSeconds }: DescribedMember): string | undefined {
  if (state === 'voting') return undefined;
  if (state !== 'unreachable') return `${name} ${FAULTS[state]}`;
  // The member may have failed long before this node started.
  return `${name} has been unreachable for ${lastSeen === null ? 'at least ' : ''}${durationOf(missingSeconds ?? 0)}`;
}

function durationOf(seconds: number): string {
  const { amount, unit } = inLargestUnit(seconds);
  return plural(amount, unit);
}
