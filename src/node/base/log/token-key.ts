import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { shellWord } from '../../../common/text/shell-quote.js';
import { whyOpenToOthers } from '../../../common/files/private-file.js';
import { readOwnKey, type OwnKey } from '../../../consensus/private-key.js';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { fingerprintOf } from '../../../consensus/ssh-signature.js';
import type { MembersSection } from '../config/node-config.js';
import type { NamedToken } from '../config/token-file.js';
import { whyUnreadable } from '../config/wording.js';

const MAX_KEY_BYTES = 65_536;
/** ProtectHome and PrivateTmp in the systemd unit hide these folders, whatever their permissions. */
const HIDDEN_BY_SYSTEMD = /^\/(root|home|run\/user|tmp|var\/tmp)\//;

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
    const mayBeHidden = process.env['INVOCATION_ID'] !== undefined && HIDDEN_BY_SYSTEMD.test(path);
    const hint = '; systemd may hide that folder from the service, so keep the key beside the token file';
    return whyUnreadable(error) + (mayBeHidden ? hint : '');
  }
}

/**
 * Warns if root has read a key that the service cannot read.
 * @param servicePaths the data directory and the token file. Their owner is taken to be the service's user.
 */
export function keyAccessWarning(keyPath: string, servicePaths: readonly string[]): string | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const user = servicePaths.flatMap((path) => (existsSync(path) ? statSync(path) : [])).find(({ uid }) => uid !== 0);
  if (user === undefined) return undefined;
  const allows = (path: string, owner: number, group: number, others: number): boolean => {
    const { uid, gid, mode } = statSync(path);
    return (mode & (uid === user.uid ? owner : gid === user.gid ? group : others)) !== 0;
  };
  const problem = `a node that runs as uid ${user.uid} cannot read the signing key ${JSON.stringify(keyPath)}`;
  for (let folder = dirname(realpathSync(keyPath)); folder !== dirname(folder); folder = dirname(folder)) {
    if (allows(folder, 0o100, 0o010, 0o001)) continue;
    return `${problem}, because it cannot enter ${JSON.stringify(folder)}: keep the key beside the token file, and chown it to that user`;
  }
  return allows(keyPath, 0o400, 0o040, 0o004)
    ? undefined
    : `${problem}: run \`chown ${user.uid} ${shellWord(keyPath)}\``;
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
