// All lists that may have signed a proof, and what a set of signatures is worth by them.
import { quorumOf } from '../finality.js';
import type { FileKey } from './member-file.js';
import { hasKey, inForce, stolenIn } from './version.js';
import type { DatedMember, History, ListedMember, MemberKey } from './version.js';

export interface Roster {
  /** The oldest first. The last one is in force. */
  readonly lists: readonly (readonly ListedMember[])[];
  /** Their signatures are ignored. They do not lower any quorum. */
  readonly stolen: readonly MemberKey[];
  /** The lines from before the list was in the log. */
  readonly dated: readonly DatedMember[];
  /** When keys left the list, in seconds since the epoch. */
  readonly retiredAt: ReadonlyMap<MemberKey, number>;
}

/** A cosignature that was checked. */
export interface Signature {
  readonly key: MemberKey;
  /** In seconds since the epoch. */
  readonly time: number;
}

/**
 * - `full`: a quorum of the list in force.
 * - `earlier`: a quorum of an earlier list, which includes two of today's members.
 * - `weak`: a quorum, but with fewer than two of today's members, or only by the dates of the list.
 */
export type Grade = 'full' | 'earlier' | 'weak';

export interface Grading {
  readonly grade: Grade;
  /** The entry existed by then, in seconds since the epoch. */
  readonly time: number;
  /** The list whose quorum has signed, and the size of that quorum. */
  readonly list: readonly ListedMember[];
  readonly needed: number;
}

/** A plain members.txt: its dates say which lists there were, but not which of them applies to a proof. */
export function rosterOfFile(file: readonly FileKey[]): Roster {
  const stolen = file.flatMap(({ key, isStolen }) => (isStolen ? key : []));
  return { lists: listsByDates(file), stolen, dated: file, retiredAt: retirementsByDates(file) };
}

/** @param history with version 1 at least. Version 0 is not part of the log. */
export function rosterOfHistory(history: History): Roster {
  const versions = history.slice(1);
  const dated = versions.flatMap((version) => version.dated);
  const retiredAt = retirementsByDates(dated);
  const seen: ListedMember[] = [...dated];
  for (const { members, past, time } of versions) {
    seen.push(...past.flat());
    for (const { key } of seen) if (!hasKey(members, key) && !retiredAt.has(key)) retiredAt.set(key, time);
    seen.push(...members);
  }
  for (const { key } of inForce(history).members) retiredAt.delete(key);
  const lists = [...listsByDates(dated), ...versions.flatMap(({ past, members }) => [...past, members])];
  return { lists, stolen: stolenIn(versions), dated, retiredAt };
}

/** @returns undefined if no list has a quorum. */
export function gradeSignatures(roster: Roster, signatures: readonly Signature[]): Grading | undefined {
  const { lists, stolen } = roster;
  const sorted = signatures.filter(({ key }) => !stolen.includes(key)).sort((one, other) => one.time - other.time);
  const today = lists.at(-1) ?? [];
  // The newest list with a quorum sets the time. The earliest time of any list would let a founder choose it.
  for (const list of lists.toReversed()) {
    const needed = quorumOf(namesIn(list));
    const time = timeOfQuorum(list, needed, sorted);
    if (time === undefined) continue;
    const vouchedAt = timeOfQuorum(
      todaysKeysIn(roster, list),
      Math.min(2, namesIn(lists.flat())),
      beforeRetirement(roster, sorted),
    );
    if (vouchedAt === undefined) return { grade: 'weak', time, list, needed };
    return { grade: list === today ? 'full' : 'earlier', time: Math.max(time, vouchedAt), list, needed };
  }
  return gradeByDates(roster.dated, sorted);
}

/** The keys in force, and the keys in `list` that a current member has since replaced. */
function todaysKeysIn({ lists }: Roster, list: readonly ListedMember[]): ListedMember[] {
  const today = lists.at(-1) ?? [];
  const later = lists.slice(lists.indexOf(list));
  // A name that has left and returned may belong to somebody else.
  const hasStayed = (name: string): boolean => later.every((members) => members.some((member) => member.name === name));
  return [...today, ...list.filter(({ name }) => hasStayed(name))];
}

function beforeRetirement({ retiredAt }: Roster, signatures: readonly Signature[]): Signature[] {
  return signatures.filter(({ key, time }) => time <= (retiredAt.get(key) ?? Infinity));
}

/** The rule of minichain 0.2, which also accepts signatures from both sides of a date. */
function gradeByDates(dated: readonly DatedMember[], sorted: readonly Signature[]): Grading | undefined {
  const valid = sorted.filter(({ key, time }) => hasKey(validAt(dated, time), key));
  const last = valid.at(-1);
  if (last === undefined) return undefined;
  const list = validAt(dated, last.time);
  const needed = quorumOf(namesIn(list));
  const time = timeOfQuorum(dated, needed, valid);
  return time === undefined ? undefined : { grade: 'weak', time, list, needed };
}

/** When `needed` different members of the list had signed. @param sorted by time. */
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

function listsByDates(dated: readonly DatedMember[]): DatedMember[][] {
  const edges = dated.flatMap(({ validAfter, validBefore }) => [validAfter ?? [], validBefore ?? []].flat());
  const justBefore = [...new Set(edges)].sort((one, other) => one - other).map((time) => time - 0.5);
  return [...justBefore, Infinity].map((time) => validAt(dated, time)).filter((list) => list.length > 0);
}

function retirementsByDates(dated: readonly DatedMember[]): Map<MemberKey, number> {
  return new Map(
    dated.flatMap(({ key, validBefore }) => (validBefore === undefined ? [] : [[key, validBefore] as const])),
  );
}

function validAt(dated: readonly DatedMember[], time: number): DatedMember[] {
  return dated.filter(
    ({ validAfter = -Infinity, validBefore = Infinity }) => validAfter <= time && time <= validBefore,
  );
}

function namesIn(list: readonly ListedMember[]): number {
  return new Set(list.map(({ name }) => name)).size;
}
