// How a node that has no history of the member list decides which one to believe.
import { hashToBytes } from '../codec.js';
import { isSignedBy } from '../ed25519.js';
import { quorumOf } from '../finality.js';
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, type MemberKey, type Version } from './version.js';

/** A member's signature that says: this version is in force on my node. Its id covers all earlier versions. */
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

/** The voting keys of the file other than `ownKey`, and how many of them have to confirm a list. */
export function confirmersOf(
  file: readonly FileKey[],
  ownKey: MemberKey | undefined,
): { keys: MemberKey[]; needed: number } {
  const keys = votersIn(file).flatMap(({ key }) => (key === ownKey ? [] : key));
  return { keys, needed: keys.length === 0 ? 0 : quorumOf(keys.length) };
}

/**
 * A newcomer trusts today's file, never the founders: their retired keys could forge a history.
 * @param endorsers keys whose endorsements of the version were checked.
 */
export function isVouchedFor(
  version: Version,
  endorsers: readonly MemberKey[],
  file: readonly FileKey[],
  ownKey: MemberKey | undefined,
): boolean {
  const { keys, needed } = confirmersOf(file, ownKey);
  if (keys.filter((key) => endorsers.includes(key)).length < Math.max(1, needed)) return false;
  // Endorsements of an old version can be replayed. That is harmless unless keys that have left are a quorum of it.
  const voters = votersIn(file);
  return version.members.filter(({ key }) => !hasKey(voters, key)).length < quorumOf(version.members.length);
}
