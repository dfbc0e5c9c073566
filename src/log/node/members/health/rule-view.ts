import { list } from '../../../../common/text/words.js';
import { quorumOf } from '../../../consensus/membership/finality.js';
import type { MemberView, ProposerRuleView } from '../members-schemas.js';
import type { Membership } from '../membership/membership.js';
import { CLOCK_SPREAD_MS, type RuleState } from '../proposer/rule-switch.js';

/** Says who proposes, or why the proposer rule is off. */
export function ruleViewOf(membership: Pick<Membership, 'presence' | 'ruleSwitch' | 'voting'>): ProposerRuleView {
  const { state } = membership.ruleSwitch;
  if (state !== 'on') return { isOn: false, proposer: null, summary: `the rule is off: ${whyOff(state, membership)}` };
  const { proposer = null } = membership.voting.rule;
  if (proposer === null) return { isOn: true, proposer, summary: 'unknown until this node has the certified block' };
  const isLive = membership.ruleSwitch.live.some(({ name }) => name === proposer);
  const summary = isLive ? proposer : `${proposer}, which loses the role with the next entry`;
  return { isOn: true, proposer, summary };
}

/** Returns a warning if the clocks of other members differ from this node's by more than the rule tolerates. */
export function clockWarningOf({ ruleSwitch }: Pick<Membership, 'ruleSwitch'>): string | undefined {
  const wrong = ruleSwitch.live.filter(({ clockAheadMs }) => Math.abs(clockAheadMs) > CLOCK_SPREAD_MS);
  if (wrong.length === 0) return undefined;
  const clocks = wrong.map(({ name, clockAheadMs }) => {
    const minutes = Math.round(Math.abs(clockAheadMs) / 60_000);
    return `${name} is ${minutes} min ${clockAheadMs > 0 ? 'ahead' : 'behind'}`;
  });
  return `compared with the clock of this node, ${list(clocks)}: set the clock that is wrong`;
}

function whyOff(state: Exclude<RuleState, 'on'>, { presence }: Pick<Membership, 'presence'>): string {
  if (state === 'version-zero') return 'the member list is not in the log yet';
  if (state === 'warming-up') return 'existing blocks are becoming final first';
  if (state === 'clocks') return `no quorum has clocks within ${CLOCK_SPREAD_MS / 60_000} minutes of each other`;
  const members = presence.members();
  const reasons = members.flatMap((member) => (member.canVote ? [] : `${member.name} ${whyNotCounted(member)}`));
  return `it needs ${quorumOf(members.length)} members, but ${list(reasons)}`;
}

function whyNotCounted(member: Pick<MemberView, 'canVote' | 'hasSameList' | 'missingSince'>): string {
  if (member.canVote === false) return 'cannot vote';
  if (member.missingSince !== null || member.hasSameList === null) return 'is unreachable';
  return member.hasSameList ? 'has sent no recent presence message' : 'has another member list';
}
