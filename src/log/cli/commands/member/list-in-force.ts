import type { Members } from '../../../../client/answers.js';

export interface Voter {
  readonly name: string;
  /** The fingerprint of the key. */
  readonly key: string;
}

export interface ListInForce {
  readonly version: number;
  readonly voters: readonly Voter[];
  /** The voters whose nodes cannot be reached. */
  readonly missing: readonly Voter[];
  /** Keys that were in an earlier version of the list and are no longer in it. */
  readonly retired: readonly Voter[];
}

/** @returns undefined if the node has no list. */
export function listInForce({ members, versions = [] }: Members): ListInForce | undefined {
  const latest = versions.at(-1);
  if (latest === undefined) return undefined;
  const voters = latest.members;
  const isMissing = (voter: Voter): boolean =>
    members.some(({ name, missingSince }) => name === voter.name && missingSince !== null);
  return {
    version: latest.number,
    voters,
    missing: voters.filter(isMissing),
    retired: versions.flatMap((version) => version.members).filter(({ key }) => !includesKey(voters, key)),
  };
}

export function includesKey(voters: readonly Voter[], key: string | undefined): boolean {
  return voters.some((voter) => voter.key === key);
}
