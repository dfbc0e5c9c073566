import type { Status } from '../../../client/answers.js';
import { quorumOf } from '../../consensus/membership/finality.js';
import { list } from '../../../common/words.js';
import { count, duration, moment, nodeName, printable, table, wrapped } from '../../../cli/output/format.js';

type MemberState = NonNullable<Status['memberStates']>[number];

/** The measured difference includes the delay of a message, so a smaller one says nothing about the clock. */
const MIN_CLOCK_DIFFERENCE_SECONDS = 2;
const MAX_RELEASE_CHARS = 32;
const MAX_SENTENCE_CHARS = 250;

const STATES: Record<MemberState['state'], string> = {
  voting: 'votes',
  'cannot-vote': 'cannot vote',
  behind: 'behind',
  'other-list': 'another list',
  unreachable: 'unreachable',
  unknown: 'not heard yet',
};

/** Warning about the weakness of a network with three members. */
export const THREE_MEMBERS =
  'Four members are better than three: with three, one dishonest member can make two conflicting blocks final while the other two are cut off from each other';

export function describeVoters(names: readonly string[]): string {
  return `${list(names.map((name) => printable(name)))}; a final block needs ${quorumOf(names.length)}`;
}

/**
 * Returns one sentence for each pending change to the member list, and one for each remark in `notes`, which the node
 * reports along with the list.
 */
export function describeChanges(pending: readonly string[], notes: readonly string[]): string[] {
  return [...pending.map((summary) => `Pending: ${summary}`), ...notes.map((note) => `Note: ${note}`)];
}

/** Formats one row for each member, as the asked node sees it. */
export function memberTable(members: readonly MemberState[], width: number): string {
  const rows = members.map((member) => [
    nodeName(member.name) + (member.isOwn ? ' (this node)' : ''),
    stateOf(member),
    member.finalHeight === null ? '-' : count(member.finalHeight),
    member.lastVoteRound === null ? '-' : `round ${count(member.lastVoteRound)}`,
    clockOf(member),
    printable(member.release ?? '-', MAX_RELEASE_CHARS),
  ]);
  const heading = ['member', 'state', 'final', 'last vote', 'clock', 'release'];
  return table([heading, ...rows], { width, cuts: { release: 'end', member: 'end' }, drops: ['last vote', 'release'] });
}

/** Returns one escaped sentence for each member that has lost the proposer's role, the latest first. */
export function describeRoleLosses(members: readonly MemberState[]): string[] {
  return members
    .flatMap(({ lostRole }) => lostRole ?? [])
    .sort((one, other) => other.at.localeCompare(one.at))
    .map(({ at, text }) => printable(`${moment(at)} ${text}`, MAX_SENTENCE_CHARS));
}

/** Returns one escaped sentence for each member that complains. */
export function describeComplaints(members: readonly MemberState[]): string[] {
  return members
    .flatMap(({ complaint }) => complaint ?? [])
    .map(({ since, text }) => printable(`Since ${moment(since)}, ${text}`, MAX_SENTENCE_CHARS));
}

function stateOf({ state, isProposer }: MemberState): string {
  // A later release may have more states.
  if (state !== 'voting') return Object.hasOwn(STATES, state) ? STATES[state] : 'does not vote';
  return isProposer ? 'proposes' : STATES.voting;
}

function clockOf({ isOwn, clockAheadSeconds: seconds }: MemberState): string {
  if (isOwn || seconds === null) return '-';
  if (Math.abs(seconds) < MIN_CLOCK_DIFFERENCE_SECONDS) return 'agrees';
  const amount = Math.abs(seconds) < 60 ? `${Math.abs(seconds)} s` : duration(Math.abs(seconds) * 1000);
  return `${amount} ${seconds > 0 ? 'ahead' : 'behind'}`;
}

/** Escapes and wraps each text as a paragraph. The texts may contain untrusted names. */
export function paragraphs(texts: readonly string[], width: number): string {
  return texts.map((text) => wrapped(printable(text), width)).join('');
}
