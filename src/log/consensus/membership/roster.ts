// Collects all member lists that may have signed a proof, and grades a set of signatures against them.
import { quorumOf } from './finality.js';
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, stolenIn } from './version.js';
import type { DatedMember, ListVersions, ListedMember, MemberKey } from './version.js';

export interface Roster {
  /** The member lists, oldest first. The last one is in force. */
  readonly lists: readonly (readonly ListedMember[])[];
  /**
   * Stolen keys. Their signatures are ignored, but the keys still count as members when the size of a quorum is
   * computed.
   */
  readonly stolen: readonly MemberKey[];
  /** The lines that members.txt had before the member list was stored in the log. */
  readonly dated: readonly DatedMember[];
  /** When keys left the list, in seconds since the epoch. */
  readonly retiredAt: ReadonlyMap<MemberKey, number>;
}

/** A verified cosignature. */
export interface Signature {
  readonly key: MemberKey;
  /** In seconds since the epoch. */
  readonly time: number;
}

/**
 * - `full`: a quorum of the list in force has signed.
 * - `earlier`: a quorum of an earlier list has signed, and two current members are among the signers.
 * - `weak`: a quorum has signed, but fewer than two of the signers are current members, or the signers form a quorum
 * only by the validity dates in members.txt.
 */
export type Grade = 'full' | 'earlier' | 'weak';

/** Why a grade is weak. `below-quorum` occurs only if the caller accepts fewer signatures than a quorum. */
export type Weakness = 'former-members' | 'dates-only' | 'below-quorum';

export interface Grading {
  readonly grade: Grade;
  /** Undefined unless the grade is weak. */
  readonly weakness: Weakness | undefined;
  /** The time by which the entry provably existed, in seconds since the epoch. */
  readonly time: number;
  /**
   * The list of which a quorum has signed. If the weakness is `dates-only`, the signers themselves. `needed` is the
   * size of the quorum.
   */
  readonly list: readonly ListedMember[];
  readonly needed: number;
}

/**
 * Builds a roster from a members.txt that is not an export. The validity dates in the file show how the member list
 * changed over time, but not which version of the list applies to a given proof.
 */
export function rosterOfFile(file: readonly FileKey[]): Roster {
  const stolen = file.flatMap(({ key, isStolen }) => (isStolen ? key : []));
  // A stolen key stays in the older lists, because removing it would lower their quorums. It is never part of the list
  // in force.
  const lists: ListedMember[][] = listsByDates(file);
  const today = votersIn(file);
  if (today.length > 0 && today.length !== lists.at(-1)?.length) lists.push(today);
  return { lists, stolen, dated: file, retiredAt: retirementsByDates(file) };
}

/** @param versions must contain version 1. Version 0 is not part of the log. */
export function rosterOfVersions(versions: ListVersions): Roster {
  const logged = versions.slice(1);
  const dated = logged.flatMap((version) => version.dated);
  const retiredAt = retirementsByDates(dated);
  // The keys of version 0 voted until version 1 took effect, even if their lines in members.txt gave an earlier end
  // date.
  for (const { key } of logged[0]?.past.flat() ?? []) retiredAt.delete(key);
  const seen = new Set(dated.map(({ key }) => key));
  for (const { members, past, time } of logged) {
    for (const { key } of [...past.flat(), ...members]) seen.add(key);
    for (const key of seen) if (!retiredAt.has(key)) retiredAt.set(key, time);
    for (const { key } of members) retiredAt.delete(key);
  }
  const lists = [...listsByDates(dated), ...logged.flatMap(({ past, members }) => [...past, members])];
  return { lists, stolen: stolenIn(logged), dated, retiredAt };
}

/** @returns undefined if no list has a quorum. */
export function gradeSignatures(roster: Roster, signatures: readonly Signature[]): Grading | undefined {
  const { lists } = roster;
  const sorted = usableSignatures(roster, signatures);
  const vouching = beforeRetirement(roster, sorted);
  const vouchersNeeded = Math.min(2, namesIn(lists.flat()));
  let weak: Grading | undefined;
  // The newest list of which a quorum has signed determines the proof's time. If the earliest time of any list counted,
  // a founding member could choose the time.
  for (const list of lists.toReversed()) {
    const needed = quorumOf(namesIn(list));
    const time = timeOfQuorum(list, needed, sorted);
    if (time === undefined) continue;
    const vouchedAt = timeOfQuorum(todaysKeysIn(roster, list), vouchersNeeded, vouching);
    if (vouchedAt !== undefined) {
      const grade = list === lists.at(-1) ? 'full' : 'earlier';
      return { grade, weakness: undefined, time: Math.max(time, vouchedAt, weak?.time ?? 0), list, needed };
    }
    // Keep searching. An older list may yield a better grade, because it may contain a key that a current member signed
    // with and has since replaced.
    weak ??= { grade: 'weak', weakness: 'former-members', time, list, needed };
  }
  return weak ?? gradeByDates(roster.dated, sorted);
}

/**
 * Like gradeSignatures, but requires signatures from `needed` members of one list instead of from its quorum. The grade
 * still depends on whether a quorum has signed.
 * @returns undefined if fewer than `needed` members have signed.
 */
export function gradeWithNeed(roster: Roster, signatures: readonly Signature[], needed: number): Grading | undefined {
  const sorted = usableSignatures(roster, signatures);
  const byQuorum = gradeSignatures(roster, signatures);
  const candidates = [
    ...roster.lists.toReversed().map((list) => ({ list, time: timeOfQuorum(list, needed, sorted) })),
    { list: roster.dated, time: timeOfQuorum(roster.dated, needed, withinDates(roster.dated, sorted)) },
  ];
  for (const { list, time } of candidates) {
    if (time === undefined) continue;
    if (byQuorum === undefined) return { grade: 'weak', weakness: 'below-quorum', time, list, needed };
    return {
      ...byQuorum,
      time: Math.max(time, byQuorum.time),
      list: needed > byQuorum.needed ? list : byQuorum.list,
      needed,
    };
  }
  return undefined;
}

/** Returns the signatures sorted by time, without those of stolen keys. */
function usableSignatures({ stolen }: Roster, signatures: readonly Signature[]): Signature[] {
  return signatures.filter(({ key }) => !stolen.includes(key)).sort((one, other) => one.time - other.time);
}

/** Returns the keys in force, and the keys in `list` that a current member has since replaced. */
function todaysKeysIn({ lists }: Roster, list: readonly ListedMember[]): ListedMember[] {
  const today = lists.at(-1) ?? [];
  const later = lists.slice(lists.indexOf(list));
  // Only names that appear in every later list count. A name that was removed and added again may now belong to
  // somebody else.
  const hasStayed = (name: string): boolean => later.every((members) => members.some((member) => member.name === name));
  return [...today, ...list.filter(({ name }) => hasStayed(name))];
}

function beforeRetirement({ retiredAt }: Roster, signatures: readonly Signature[]): Signature[] {
  return signatures.filter(({ key, time }) => time <= (retiredAt.get(key) ?? Infinity));
}

/**
 * Grades by the rule of minichain 0.2: a signature counts if its key was valid at the time of signing. A quorum may
 * therefore combine signatures from before and after a change of members.
 */
function gradeByDates(dated: readonly DatedMember[], sorted: readonly Signature[]): Grading | undefined {
  const valid = withinDates(dated, sorted);
  const last = valid.at(-1);
  if (last === undefined) return undefined;
  const needed = quorumOf(namesIn(validAt(dated, last.time)));
  const time = timeOfQuorum(dated, needed, valid);
  const list = dated.filter(({ key }) => valid.some((signature) => signature.key === key));
  return time === undefined ? undefined : { grade: 'weak', weakness: 'dates-only', time, list, needed };
}

function withinDates(dated: readonly DatedMember[], signatures: readonly Signature[]): Signature[] {
  return signatures.filter(({ key, time }) => hasKey(validAt(dated, time), key));
}

/**
 * Returns the time by which `needed` different members of the list had signed.
 * @param sorted signatures in order of time.
 */
export function timeOfQuorum(
  list: readonly ListedMember[],
  needed: number,
  sorted: readonly Signature[],
): number | undefined {
  const names = new Set<string>();
  for (const { key, time } of sorted) {
    const name = list.find((member) => member.key === key)?.name;
    if (name !== undefined && names.add(name).size >= needed) return time;
  }
  return undefined;
}

/**
 * Returns the member lists that the lines' validity dates imply: the list just before each date, and the list after the
 * last date.
 */
function listsByDates(dated: readonly DatedMember[]): DatedMember[][] {
  const times = new Set([Infinity]);
  for (const { validAfter, validBefore } of dated) {
    // Look a whole second before this key begins. If its predecessor ends one second earlier, a shorter step would land
    // in the gap where neither key is valid.
    if (validAfter !== undefined) times.add(validAfter - 1);
    // Look half a second before this key ends, so that a successor that begins in the same second is not yet included.
    if (validBefore !== undefined) times.add(validBefore - 0.5);
  }
  return [...times]
    .sort((one, other) => one - other)
    .map((time) => validAt(dated, time))
    .filter((list) => list.length > 0);
}

/** A key with several lines retires when the last of them ends. */
function retirementsByDates(dated: readonly DatedMember[]): Map<MemberKey, number> {
  const ends = new Map<MemberKey, number>();
  for (const { key, validBefore = Infinity } of dated) ends.set(key, Math.max(validBefore, ends.get(key) ?? 0));
  return new Map([...ends].filter(([, time]) => time !== Infinity));
}

function validAt(dated: readonly DatedMember[], time: number): DatedMember[] {
  return dated.filter(
    ({ validAfter = -Infinity, validBefore = Infinity }) => validAfter <= time && time <= validBefore,
  );
}

function namesIn(list: readonly ListedMember[]): number {
  return new Set(list.map(({ name }) => name)).size;
}
