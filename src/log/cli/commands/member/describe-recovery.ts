// The explanation that an operator reads before signing a recovery.
import { capital, count, list, plural } from '../../../../common/text/words.js';
import { quorumOf } from '../../../consensus/membership/finality.js';
import { missingSigners, planId, recoveredVersion } from '../../../consensus/membership/recovery-plan.js';
import type { RecoveryPlan, RecoveryStart } from '../../../consensus/membership/recovery-plan.js';
import type { Amendment } from '../../../consensus/membership/recovery-review.js';
import { everyoneIn, hasKey, inForce, fingerprintOfKey } from '../../../consensus/membership/version.js';
import type { DatedMember, ListedMember, Version } from '../../../consensus/membership/version.js';
import type { Losses } from '../../../node/maintenance/recover/losses.js';
import type { Review } from '../../../node/maintenance/recover/recover-members.js';
import { printable, wrapped } from '../../../../cli/kit/output/format.js';

const AMENDMENTS: Readonly<Record<Amendment, string>> = {
  'later-versions': 'later versions of the member list',
  'abandoned-versions': 'versions of the member list from an abandoned branch',
  'other-list': 'another list as version 0',
  'higher-final-block': 'a higher final block',
};

const MINED_AGAIN = 'The entries are mined again in other blocks. Monitors will report that the log was rewritten.';

/** A sentence, followed by the lines to list below it. */
type Section = readonly [text: string, ...items: string[]];

export function describeReview(review: Review, original: RecoveryPlan, width: number): string {
  const { plan, losses } = review;
  const sections: Section[] = [
    ...amendmentSections(review, original),
    startSection(plan.start),
    ...listSections(plan),
    ...trustSections(review),
    [describeLosses(losses)],
    [describeProofs(plan)],
    ['Compare the id of the plan with the other operators, by phone for example:', planId(plan)],
  ];
  const show = ([text, ...items]: Section): string =>
    wrapped(printable(text), width) + items.map((item) => `  ${printable(item)}\n`).join('');
  return sections.map(show).join('\n');
}

export function describeLosses(losses: Losses): string {
  switch (losses.kind) {
    case 'none':
      return 'This node loses no final block.';
    case 'final-block-missing':
      return (
        `This node lacks its final block ${losses.hash}, so it cannot count what is lost. Entries that no node has ` +
        'are gone, and must be posted again. Monitors will report that the log was rewritten.'
      );
    case 'at-most':
      return (
        `This node has yet to fetch that branch, and drops at most ${describeRange(losses)}. If it drops any, ` +
        'their entries are mined again, and monitors will report that the log was rewritten.'
      );
    case 'dropped':
      return `This node drops ${describeRange(losses)}. ${MINED_AGAIN}`;
    default:
      return (
        `This node keeps ${describeRange(losses)}, but finality is withdrawn until the members vote again. If another branch ` +
        'wins, the entries are mined again, and monitors will report that the log was rewritten.'
      );
  }
}

export function describeNextStep(plan: RecoveryPlan): string {
  const missing = missingSigners(plan);
  return missing.length === 0
    ? 'All members of the new list have signed. Give the file to every node, followers too, and run `minichain member recover --install` there.'
    : `Give the file to ${namesOf(missing)}, to run \`minichain member recover --sign\` on it, one after the other.`;
}

function describeRange({ from, to, entries }: Extract<Losses, { entries: number }>): string {
  const blocks = from === to ? `block ${count(from)}` : `blocks ${count(from)} to ${count(to)}`;
  return `its final ${blocks}, with ${plural(entries, 'entry', 'entries')}`;
}

function amendmentSections({ amendments, plan }: Review, original: RecoveryPlan): Section[] {
  if (amendments.length === 0) return [];
  const known = list(amendments.map((amendment) => AMENDMENTS[amendment]));
  const signed = recoveredVersion(plan).members.filter(({ key }) =>
    original.signatures.some((signature) => signature.key === key),
  );
  const again = signed.length === 0 ? '' : ` That voids its signatures: ${namesOf(signed)} must sign again.`;
  return [[`This node knows ${known}, so it amends the plan.${again}`]];
}

function startSection(start: RecoveryStart): Section {
  const resumes = `Voting resumes at block ${count(start.block.height)}`;
  switch (start.kind) {
    case 'highest-final':
      return [
        `${resumes}, the highest final block of the signers. Blocks that only absent members know to be final may be lost.`,
        start.block.hash,
      ];
    case 'at':
      return [`${resumes}. All branches without that block are abandoned.`, start.block.hash];
    default:
      return [
        `${resumes}. Block ${count(start.block.height + 1)} and all blocks after it are barred permanently.`,
        `resume ${start.block.hash}`,
        `bar    ${start.droppedChild}`,
      ];
  }
}

function listSections(plan: RecoveryPlan): Section[] {
  const { dated, members, number, past, stolen, time } = recoveredVersion(plan);
  const before = inForce(plan.versions).members;
  const leaving = before.filter(({ key }) => !hasKey(members, key));
  const named = [...everyoneIn([...plan.versions, ...plan.abandoned]), ...plan.file];
  const sections: Section[] = [
    [
      `Version ${number} of the member list, dated ${dateOf(time)}, has a quorum of ${quorumOf(members.length)} among:`,
      ...members.map((member) => keyLine(member) + (hasKey(before, member.key) ? '' : ' (new key)')),
    ],
    ['These keys lose their vote, and can never return:', ...leaving.map(keyLine)],
    [
      'These keys were already declared stolen, and their signatures stop counting:',
      ...stolen.map((key) => keyLine({ name: named.find((member) => member.key === key)?.name ?? '?', key })),
    ],
    ...past.map((old): Section => ['This earlier list is recorded, so that its proofs verify:', ...old.map(keyLine)]),
    ['These lines of members.txt are recorded, so that older proofs verify:', ...dated.flatMap(datedLines)],
  ];
  return sections.filter(([, ...items]) => items.length > 0);
}

/**
 * Warns about member list versions and keys that are in the plan but unknown to this node. Someone who slipped a forged
 * version or key into the plan could forge proofs. A stopped node cannot check whether they are genuine.
 */
function trustSections({ unknownKeys, unknownVersions }: Review): Section[] {
  const sections = unknownVersions.map((version): Section => [
    `Warning: this node never had the plan's version ${version.number}. Sign only if you know that it was in force:`,
    ...versionLines(version),
  ]);
  if (unknownKeys.length === 0) return sections;
  const warning = 'Warning: this node has never seen these keys. Sign only if their owners confirm them:';
  return [...sections, [warning, ...unknownKeys.map(keyLine)]];
}

function versionLines({ dated, members, past, recovery, stolen }: Version): string[] {
  return [
    ...members.map(keyLine),
    ...past.flatMap((old, index) => old.map((member) => `earlier list ${index + 1}: ${keyLine(member)}`)),
    ...dated.flatMap(datedLines),
    ...stolen.map((key) => `stolen: ${fingerprintOfKey(key)}`),
    ...(recovery?.droppedChild === undefined ? [] : [`bars ${recovery.droppedChild}`]),
  ];
}

function describeProofs(plan: RecoveryPlan): string {
  const { members, stolen } = recoveredVersion(plan);
  const hasLeavers = inForce(plan.versions).members.some(({ key }) => !hasKey(members, key));
  const sentences = [
    `older proofs, also those of dropped blocks, verify with the new export${stolen.length > 0 ? ', unless they need a stolen key' : ''}.`,
    ...(hasLeavers ? ['those that fewer than two remaining members signed are graded weak.'] : []),
    'proofs by a version of the list that no signer knows will fail.',
    'entries that are mined again need new proofs to show their position in the log.',
  ];
  return sentences.map(capital).join(' ');
}

function datedLines(line: DatedMember): string[] {
  const [from, to] = [line.validAfter, line.validBefore].map((time) => (time === undefined ? '-' : dateOf(time)));
  return [keyLine(line), `  valid after ${from}, before ${to}`];
}

function keyLine({ name, key }: ListedMember): string {
  return `${fingerprintOfKey(key)}  ${name}`;
}

function dateOf(seconds: number): string {
  return new Date(seconds * 1000).toISOString().replace('.000', '');
}

function namesOf(members: readonly ListedMember[]): string {
  return list(members.map(({ name }) => name));
}
