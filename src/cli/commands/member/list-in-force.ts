import type { Members } from '../../../client/answers.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';

export interface Voter {
  readonly name: string;
  /** The fingerprint of the key. */
  readonly key: string;
}

export interface ListInForce {
  /**
   * The version number of the list. Undefined if the node runs an older release of minichain, which reads members.txt
   * only at start-up.
   */
  readonly version: number | undefined;
  readonly voters: readonly Voter[];
  /** The voters whose nodes cannot be reached. */
  readonly missing: readonly Voter[];
  /** Keys that were in an earlier version of the list and are no longer in it. */
  readonly retired: readonly Voter[];
}

/** @returns undefined if the node has no list, or does not report its keys. */
export function listInForce({ members, versions = [] }: Members): ListInForce | undefined {
  const latest = versions.at(-1);
  const voters = latest?.members ?? members.flatMap(votersOfOlderNode);
  if (voters.length === 0) return undefined;
  const isMissing = (voter: Voter): boolean =>
    members.some(({ name, missingSince }) => name === voter.name && missingSince !== null);
  return {
    version: latest?.number,
    voters,
    missing: voters.filter(isMissing),
    retired: versions.flatMap((version) => version.members).filter(({ key }) => !includesKey(voters, key)),
  };
}

export function includesKey(voters: readonly Voter[], key: string | undefined): boolean {
  return voters.some((voter) => voter.key === key);
}

/**
 * Derives the voter from the verifier key that an older node reports. A verifier key has the form NAME+ID+BASE64, and
 * the last 32 bytes of the decoded BASE64 part are the public key.
 */
function votersOfOlderNode({ name, verifierKey = '' }: Members['members'][number]): Voter[] {
  const [, base64] = /\+[\da-f]{8}\+([\w+/]{44})$/.exec(verifierKey) ?? [];
  return base64 === undefined ? [] : [{ name, key: fingerprintOf(Buffer.from(base64, 'base64').subarray(-32)) }];
}
