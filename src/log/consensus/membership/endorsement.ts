// Lets a node that does not yet have the member list's versions decide which offer of versions to trust.
import { hashToBytes } from '../../../consensus/codec.js';
import { isSignedBy } from '../../../consensus/ed25519.js';
import { quorumOf } from './finality.js';
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, type MemberKey, type Version } from './version.js';

/**
 * A member's signed assertion that a version of the member list is in force on the member's node. It also vouches for
 * all earlier versions, because a version's id depends on them.
 */
export interface Endorsement {
  readonly key: MemberKey;
  /** 128 hex digits. */
  readonly signature: string;
}

const DOMAIN = Buffer.from('minichain version');

export function endorsementBytes(versionId: string): Buffer {
  return Buffer.concat([DOMAIN, hashToBytes(versionId)]);
}

export function isEndorsementOf(versionId: string, { key, signature }: Endorsement): boolean {
  return isSignedBy(endorsementBytes(versionId), Buffer.from(key, 'hex'), Buffer.from(signature, 'hex'));
}

/** Returns the file's voting keys other than `ownKey`, and how many of them must confirm a list. */
export function confirmersOf(
  file: readonly FileKey[],
  ownKey: MemberKey | undefined,
): { keys: MemberKey[]; needed: number } {
  const keys = votersIn(file).flatMap(({ key }) => (key === ownKey ? [] : key));
  return { keys, needed: keys.length === 0 ? 0 : quorumOf(keys.length) };
}

/**
 * Reports whether enough keys in members.txt endorse the version. A new node trusts the keys in its current members.txt
 * rather than those of the network's founders, because the founders' retired keys could forge versions.
 * @param endorsers keys whose endorsements of the version were verified.
 */
export function isVouchedFor(
  version: Version,
  endorsers: readonly MemberKey[],
  file: readonly FileKey[],
  ownKey: MemberKey | undefined,
): boolean {
  const { keys, needed } = confirmersOf(file, ownKey);
  if (keys.filter((key) => endorsers.includes(key)).length < Math.max(1, needed)) return false;
  // An attacker can replay endorsements of an old version. That is harmless unless the members of that version that no
  // longer vote in members.txt are enough to form its quorum.
  const voters = votersIn(file);
  return version.members.filter(({ key }) => !hasKey(voters, key)).length < quorumOf(version.members.length);
}
