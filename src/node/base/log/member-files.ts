import { closeSync, constants, existsSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OwnKey } from '../../../consensus/private-key.js';
import {
  isMemberName,
  MAX_SIGNERS_BYTES,
  readSignerFile,
  type SignerFile,
} from '../../../consensus/proofs/allowed-signers.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { readWitnessKey } from './witness-key.js';
import type { MembersSection, NodeConfig } from '../config/node-config.js';
import { DEFAULT_NETWORK } from '../config/schema.js';
import { whyUnreadable } from '../config/wording.js';

/** File names in `members.folder`: the key that this node votes with, and the record of its votes. */
export const MEMBER_KEY = 'key';
export const MEMBER_VOTES = 'votes.json';
/**
 * The empty vote record that is created with a new key. It shows that the member has never voted, whereas a missing
 * record may mean that votes were lost.
 */
export const EMPTY_VOTES = '{}\n';

interface MemberPaths {
  readonly list: string | undefined;
  readonly folder: string | undefined;
}

/**
 * Reads the files of `[members]` and adds any errors to `problems`.
 * @param origin returns where a setting was given, for messages.
 */
export function readMembers(
  { list, folder }: MemberPaths,
  network: string | undefined,
  origin: (key: keyof MemberPaths) => string | undefined,
  problems: string[],
): MembersSection {
  if (list === undefined) {
    if (folder !== undefined) problems.push(`${origin('folder')}: also set members.list, which names the members`);
    return { list: undefined, key: undefined, votesPath: undefined };
  }
  if (network === DEFAULT_NETWORK) {
    const reason = `needs a network with its own name: set network.name (is "${network}", as in all tests)`;
    problems.push(`${origin('list')}: ${reason}`);
  }
  const file = readMemberList(list);
  if (typeof file === 'string') problems.push(`${origin('list')}: ${JSON.stringify(list)} ${file}`);
  const loaded = typeof file === 'string' ? undefined : { path: list, file };
  if (folder === undefined) return { list: loaded, key: undefined, votesPath: undefined };
  return {
    list: loaded,
    key: readKey(folder, network, origin('folder'), problems),
    votesPath: join(folder, MEMBER_VOTES),
  };
}

/**
 * @returns the parsed member list, or a problem that is worded so that an error message can put it after the file name.
 */
export function readMemberList(path: string): SignerFile | string {
  const file = readSignersAt(path);
  return typeof file === 'string' ? file : (whyBadLine(file) ?? whyBadVoters(file) ?? file);
}

/** Reads any allowed_signers file. Problems are worded as in readMemberList. */
export function readSignersAt(path: string): SignerFile | string {
  try {
    const bytes = readListBytes(path);
    return typeof bytes === 'string' ? bytes : readSignerFile(bytes);
  } catch (error) {
    return error instanceof ProofError ? `cannot be used: ${error.message}` : whyUnreadable(error);
  }
}

export function signerFileWarnings({ members, http }: NodeConfig): string[] {
  return [members.list?.path, http.namesFile]
    .filter((path) => path !== undefined)
    .flatMap((path) => {
      const file = readSignersAt(path);
      return typeof file === 'string' ? [] : file.warnings.map((warning) => `${path}: ${warning}`);
    });
}

function readListBytes(path: string): Buffer | string {
  // Without O_NONBLOCK, opening a FIFO waits for a writer.
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stat = fstatSync(descriptor);
    if (!stat.isFile()) return `cannot be read (it is ${stat.isDirectory() ? 'a directory' : 'not a regular file'})`;
    return stat.size > MAX_SIGNERS_BYTES ? 'is larger than 1 MiB' : readFileSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function whyBadLine({ lines, stolen }: SignerFile): string | undefined {
  for (const { names, namespaces = '', lineNumber } of [...lines, ...stolen]) {
    if (!names.every(isMemberName))
      return `has a tab or another control character in the name on line ${lineNumber}: remove it`;
    // A namespace pattern with surrounding spaces matches nothing, so the member would silently lose its vote.
    const isPadded = (pattern: string): boolean => pattern !== pattern.trim() && /^\s*(minichain|\*)/.test(pattern);
    if (namespaces.split(',').some(isPadded)) return `has a space in the namespaces on line ${lineNumber}: remove it`;
  }
  return undefined;
}

function whyBadVoters({ lines, stolen }: SignerFile): string | undefined {
  const stolenKeys = new Set(stolen.map(({ fingerprint }) => fingerprint));
  const keys = new Set<string>();
  const voters = new Set<string>();
  let hasVoter = false;
  for (const { names, fingerprint, namespaces, validBefore, lineNumber } of lines) {
    const where = `(line ${lineNumber})`;
    if (fingerprint === undefined) {
      if (validBefore !== Infinity) continue;
      return `has a key of ${names[0]} that cannot vote: create an Ed25519 key with \`minichain member key\` ${where}`;
    }
    if (keys.has(fingerprint)) return `has the key ${fingerprint} twice: each member needs a key of its own ${where}`;
    keys.add(fingerprint);
    if (validBefore !== Infinity || stolenKeys.has(fingerprint)) continue;
    hasVoter = true;
    // The check below rejects a member with two voting keys. Keys restricted to namespaces are exempt, because a member
    // may have one key for each network.
    if (namespaces !== undefined) continue;
    const double = names.find((name) => voters.has(name));
    if (double !== undefined) {
      return `has two keys of ${double} that vote: give the old line valid-before="YYYYMMDDZ" ${where}`;
    }
    for (const name of names) voters.add(name);
  }
  return hasVoter
    ? undefined
    : 'names no member that can vote: it needs a line such as "acme ssh-ed25519 AAAA..." for each';
}

function readKey(
  folder: string,
  network: string | undefined,
  origin: string | undefined,
  problems: string[],
): OwnKey | undefined {
  const path = join(folder, MEMBER_KEY);
  if (existsSync(path))
    return readWitnessKey(path, network === DEFAULT_NETWORK ? undefined : network, origin, problems);
  problems.push(`${origin}: there is no key in ${JSON.stringify(folder)}: \`minichain member key\` makes one`);
  return undefined;
}
