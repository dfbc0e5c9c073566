// Describes in sentences what a .tlog-proof shows.
import type { Weakness } from '../../membership/roster.js';
import { isDisguised, lookAlikes } from './look-alikes.js';
import { listOf, momentInWords, say, type Name, type Sentence } from './sentence.js';
import type { TlogProven } from './tlog-proof.js';

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five'];
/** Honest clocks differ by less than this. */
export const CLOCK_TOLERANCE_SECONDS = 600;

export const ASK_MEMBERS = 'Ask the members yourself, not through the person who gave you these files.';

/** The reasons why a proof is weak, phrased to complete a sentence. */
export const WEAKNESSES: Readonly<Record<Weakness, string>> = {
  'former-members': 'fewer than two current members vouch for it',
  'dates-only': 'its signers are a quorum only by the dates in the list, and of no single list',
  'below-quorum': 'fewer members than a quorum have signed',
};

/**
 * Returns the sentences of the conclusion. Unless the caller supplied the member list's fingerprint, the first sentence
 * says that the members must confirm that fingerprint. The warnings follow, and then the findings.
 * @param fileName the name of the document that was checked against the proof.
 */
export function conclusionOf(proof: TlogProven, fileName: string | undefined, nowSeconds: number): Sentence[] {
  return [
    ...(proof.isPinned ? [] : [conditionOf(proof.fingerprint)]),
    ...warningsOf(proof, fileName, nowSeconds),
    ...findingsOf(proof, fileName),
  ];
}

export function conditionOf(fingerprint: string): Sentence {
  return say`This is valid only if the members confirm the fingerprint ${fingerprint}.`;
}

/** Returns the warnings. If there are any, a valid proof's result is shown in amber. */
export function warningsOf(proof: TlogProven, fileName: string | undefined, nowSeconds: number): Sentence[] {
  const early = proof.signed.filter(({ timeSeconds }) => timeSeconds > nowSeconds + CLOCK_TOLERANCE_SECONDS);
  return [
    ...weaknessOf(proof),
    ...early.map(
      ({ name, timeSeconds }) =>
        say`The signature of ${memberName(name)} is dated in the future, ${momentInWords(timeSeconds)}: its clock or yours is wrong.`,
    ),
    ...(isAuthorStolen(proof) ? [stolenAuthorWarning(proof.author!)] : []),
    ...nameWarningsOf(proof, fileName),
  ];
}

function isAuthorStolen({ author, stolenKeys }: TlogProven): boolean {
  return author !== undefined && stolenKeys.includes(author);
}

export function stolenAuthorWarning(author: string): Sentence {
  return say`The author's key ${author} was declared stolen, so a thief may have signed the text.`;
}

/** @param otherName the name of the file or key that the proof is about. */
export function nameWarningsOf({ listed }: Pick<TlogProven, 'listed'>, otherName: string | undefined): Sentence[] {
  const names = [...new Set(listed.map(({ name }) => name))];
  const quoted = (name: string): Sentence => [{ name, isText: true }];
  return [
    ...lookAlikes(names).map((group) => say`The member names ${listOf(group.map(quoted))} look alike, but differ.`),
    ...[...names, otherName ?? '']
      .filter(isDisguised)
      .map((name) => say`The name ${quoted(name)} has hidden or look-alike characters.`),
  ];
}

/** Returns the findings. The first sentence states the time by which the document or text existed. */
export function findingsOf(proof: TlogProven, fileName: string | undefined): [Sentence, ...Sentence[]] {
  const { entry, author, needed, signed, timeSeconds, grade, notCounted } = proof;
  const what = fileName === undefined ? say`The text ${{ name: entry.data, isText: true }}` : [{ name: fileName }];
  const strength = say`It is wrong only if ${NUMBERS[needed] ?? needed} of them lied or had wrong clocks.`;
  return [
    say`${what} existed by ${momentInWords(timeSeconds)}.`,
    ...(signed.length === 1
      ? [say`Only ${signersOf(proof)} vouches for this, by its own clock.`]
      : [say`${signersOf(proof)} signed this.`, strength]),
    ...(grade === 'earlier' ? [say`They are a quorum of an earlier member list.`] : []),
    author === undefined || isAuthorStolen(proof)
      ? say`It does not show who wrote it.`
      : say`The owner of the key ${author} signed the text.`,
    ...[...new Set(notCounted)].map((reason) => say`Not counted: ${reason}.`),
  ];
}

export function signersOf({
  signed,
}: {
  readonly signed: readonly { readonly name: string; readonly isRetired: boolean }[];
}): Sentence {
  return listOf(signed.map(({ name, isRetired }) => say`${memberName(name)}${isRetired ? ' (retired key)' : ''}`));
}

/** Returns "from 1 May 2026, 09:00:00 UTC until …", or an empty string for a key without dates. */
export function datesOf({ validAfter, validBefore }: TlogProven['listed'][number]): string {
  const from = validAfter === undefined ? [] : [`from ${momentInWords(validAfter)}`];
  const until = validBefore === undefined ? [] : [`until ${momentInWords(validBefore)}`];
  return [...from, ...until].join(' ');
}

export function weaknessOf({ weakness, listed }: Pick<TlogProven, 'weakness' | 'listed'>): Sentence[] {
  if (weakness === undefined) return [];
  const dated = weakness === 'below-quorum' ? [] : listed.filter((key) => datesOf(key) !== '');
  return [
    say`Weak proof: ${WEAKNESSES[weakness]}.`,
    ...dated.map((key) => say`The list has a key of ${memberName(key.name)} ${datesOf(key)}.`),
  ];
}

function memberName(name: string): Name {
  return { name: name.replace(/^[a-z](?=[a-z]*$)/, (first) => first.toUpperCase()) };
}
