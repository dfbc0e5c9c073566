import { list } from '../../../../common/text/words.js';
import { quorumOf } from '../../../consensus/membership/finality.js';
import type { ListedMember } from '../../../consensus/membership/version.js';

export interface Tally {
  /** The text that a quorum has signed; undefined while there is none. */
  readonly agreed: string | undefined;
  /** The largest group of members with equal statements. */
  readonly signers: string[];
  /** Members whose statement differs from that of `signers`. */
  readonly dissenters: string[];
  readonly missing: string[];
}

/** @param texts the first statement of each member, by name. */
export function tallyOf(members: readonly ListedMember[], texts: ReadonlyMap<string, string>): Tally {
  const names = members.map(({ name }) => name).sort();
  const answered = names.filter((name) => texts.has(name));
  const groups = Map.groupBy(answered, (name) => texts.get(name));
  const [text, signers = []] = [...groups].sort(([, one], [, other]) => other.length - one.length)[0] ?? [];
  return {
    agreed: signers.length >= quorumOf(names.length) ? text : undefined,
    signers,
    dissenters: answered.filter((name) => !signers.includes(name)),
    missing: names.filter((name) => !texts.has(name)),
  };
}

/** Describes why a tally has no quorum. */
export function describeMissingSignatures({ signers, dissenters, missing }: Tally): string {
  const needed = quorumOf(signers.length + dissenters.length + missing.length);
  const parts = [`a proof needs equal statements by ${needed} of the members, and has ${signers.length}`];
  if (dissenters.length > 0) parts.push(`the history of ${list(dissenters)} differs from that of ${list(signers)}`);
  if (missing.length > 0) {
    parts.push(
      `there is no valid statement by ${list(missing)} (a member signs none while it is offline, builds its index, or may not vote)`,
    );
  }
  return parts.join('; ');
}
