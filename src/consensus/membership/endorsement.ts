// Lets a node without a history of the member list decide which history to trust.
import { hashToBytes } from '../codec.js';
import { isSignedBy } from '../ed25519.js';
import { quorumOf } from '../finality.js';
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, type MemberKey, type Version } from './version.js';

/** A member's signed assertion that a version is in force on its node. The version's id covers all earlier versions. */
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
 * Reports whether enough keys in members.txt endorse the version. A new node trusts the current file and never the
 * founders, whose retired keys could forge a history.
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
  // Endorsements of an old version can be replayed. That is harmless unless keys that have left form a quorum of that
  // version.
  const voters = votersIn(file);
  return version.members.filter(({ key }) => !hasKey(voters, key)).length < quorumOf(version.members.length);
}
