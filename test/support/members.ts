import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { EMPTY_VOTES, MEMBER_VOTES } from '../../src/node/base/log/member-files.js';
import type { SignedLog } from '../../src/log/node/members/log/signed-log.js';
import { LogService } from '../../src/log/node/members/log/log.service.js';
import type { Membership } from '../../src/log/node/members/membership/membership.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import type { Node } from '../../src/node/node.js';
import { keyFileOf, testKey } from './signing.js';

/** Writes `members.txt` in this directory and returns its path. */
export function writeMembers(directory: string, names: readonly string[]): string {
  const path = join(directory, 'members.txt');
  const lines = names.map((name) => `${name.split('-')[0]} ${publicKeyLine(testKey(name).publicKey)}\n`);
  writeFileSync(path, lines.join(''));
  return path;
}

/**
 * Creates a member's folder with a test key and an empty vote record, and returns its path. `key` names the test key.
 */
export function memberFolder(directory: string, name: string, key = name): string {
  const folder = join(directory, name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'key'), keyFileOf(testKey(key)), { mode: 0o600 });
  const votes = join(folder, MEMBER_VOTES);
  if (!existsSync(votes)) writeFileSync(votes, EMPTY_VOTES);
  return folder;
}

const RELEASED_FIELDS = new Set(['genesis', 'lists', 'own', 'certified', 'final', 'forgotten', 'signed']);

/**
 * Returns the content that minichain 0.2 would write to votes.json for this record. Fields that were added later are
 * left out.
 */
export function asReleasedRecord(record: object): string {
  const fields = Object.entries(record).filter(([field]) => RELEASED_FIELDS.has(field));
  return `${JSON.stringify(Object.fromEntries(fields))}\n`;
}

/** Accessors for the internals of a node that has a member list. */
export const membershipOf = ({ app }: Node): Membership => app.get(MembersService).membership;
export const signedLogOf = ({ app }: Node): SignedLog => app.get(LogService).signedLog;
