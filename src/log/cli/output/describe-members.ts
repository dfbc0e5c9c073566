import type { Status } from '../../../client/answers.js';
import { quorumOf } from '../../consensus/membership/finality.js';
import { list } from '../../../common/text/words.js';
import { count, duration, moment, nodeName, printable, table, wrapped } from '../../../cli/kit/output/format.js';

type MemberState = NonNullable<Status['memberStates']>[number];

/** The measured difference includes the delay of a message, so a smaller one says nothing about the clock. */
const MIN_CLOCK_DIFFERENCE_SECONDS = 2;
const MAX_RELEASE_CHARS = 32;
const MAX_SENTENCE_CHARS = 250;
const MAX_REPORT_CHARS = 1_000;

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

/** The members' part of `minichain status`. */
export const MEMBERS_IN_STATUS = { rows: statusRows, arrange: arrangeStatus };

function statusRows(status: Status): [string, string][] {
  const { members, voters, proposerRule, memberList } = status;
  const rows: [string, string][] = [];
  if (members !== undefined) rows.push(['final', finalText(status)]);
  if (voters) rows.push(['members', describeVoters(voters)]);
  if (proposerRule) rows.push(['proposer', printable(proposerRule.summary, MAX_REPORT_CHARS)]);
  if (memberList) rows.push(['list', printable(`version ${memberList.version}, ${memberList.fingerprint}`)]);
  return rows;
}

function arrangeStatus(status: Status, overview: string, problems: readonly string[], width: number): string[] {
  const { members, voters, health, proposerRule, memberList, memberStates = [] } = status;
  const paragraph = (text: string): string => wrapped(text, width);
  const proposer = proposerRule && printable(proposerRule.summary, MAX_REPORT_CHARS);
  const changes = describeChanges(memberList?.pending ?? [], memberList?.notes ?? []);
  return [
    health && paragraph(printable(health.text, MAX_REPORT_CHARS)),
    overview,
    memberStates.length > 0 && memberTable(memberStates, width),
    [...describeComplaints(memberStates), ...describeRoleLosses(memberStates)].map(paragraph).join(''),
    // A narrow table cuts off the reasons why a block is not final or the rule is off, so repeat them below it.
    members !== undefined && !overview.includes(finalText(status)) && paragraph(`Final: ${finalText(status)}`),
    proposer !== undefined && !overview.includes(`  ${proposer}\n`) && paragraph(`Proposer: ${proposer}`),
    ...problems,
    ...changes.map((change) => paragraph(printable(change, MAX_REPORT_CHARS))),
    voters?.length === 3 && paragraph(THREE_MEMBERS),
  ].flatMap((text) => text || []);
}

/** Formats the node's summary of finality. If the tip is not final, appends the height of the last final block. */
function finalText({ final, height, members = '' }: Status): string {
  const isBehind = final !== null && final.height < height;
  return `${printable(members, MAX_REPORT_CHARS)}${isBehind ? `; the last final block is ${count(final.height)}` : ''}`;
}

function describeVoters(names: readonly string[]): string {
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
function memberTable(members: readonly MemberState[], width: number): string {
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
function describeRoleLosses(members: readonly MemberState[]): string[] {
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
