import { readFileSync, statSync } from 'node:fs';
import { whyOpenToOthers } from '../../../common/private-file.js';
import { readOwnKey, type OwnKey } from '../../../consensus/private-key.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';
import type { MembersSection } from './node-config.js';
import type { NamedToken } from './token-file.js';
import { whyUnreadable } from './wording.js';

const MAX_KEY_BYTES = 65_536;

export type IsMemberKey = (publicKey: Uint8Array) => boolean;

/** @returns the key that signs a token's records, or what is wrong with its file. */
export function readTokenKey(path: string): OwnKey | string {
  try {
    const stat = statSync(path);
    if (!stat.isFile() || stat.size > MAX_KEY_BYTES) return 'is not a key file';
    const key = readOwnKey(plainText(readFileSync(path)).toString('latin1'), 'signing_key');
    if (typeof key === 'string') return `cannot be used: ${key}`;
    const reason = whyOpenToOthers(path);
    return reason === undefined ? key : `is not used, because ${reason}`;
  } catch (error) {
    return whyUnreadable(error);
  }
}

/**
 * Returns why a token's records cannot be signed, or undefined if they can be or need not be.
 * @param key the result of readTokenKey(), if the file has been read already.
 */
export function tokenKeyProblem(
  { name, keyPath }: Pick<NamedToken, 'name' | 'keyPath'>,
  isMemberKey: IsMemberKey,
  key: OwnKey | string | undefined = keyPath && readTokenKey(keyPath),
): string | undefined {
  if (key === undefined || (typeof key !== 'string' && !isMemberKey(key.publicKey))) return undefined;
  const reason =
    typeof key === 'string'
      ? key
      : 'is a member\'s key, which never signs records: create another with `ssh-keygen -t ed25519 -N "" -f signing_key`';
  return `the key ${JSON.stringify(keyPath)} of the token "${name}" ${reason}`;
}

/** Recognises this node's own key and those in its member file. Only a running node knows the list's other versions. */
export function memberKeysIn({ key, list }: MembersSection): IsMemberKey {
  const lines = list === undefined ? [] : [...list.file.lines, ...list.file.stolen];
  const known = new Set([key && fingerprintOf(key.publicKey), ...lines.map(({ fingerprint }) => fingerprint)]);
  return (publicKey) => known.has(fingerprintOf(publicKey));
}
