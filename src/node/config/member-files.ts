import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OwnKey } from '../../consensus/private-key.js';
import { readSignerFile, type SignerFile } from '../../consensus/proofs/allowed-signers.js';
import { plainText } from '../../consensus/proofs/plain-text.js';
import { readWitnessKey } from './key-files.js';
import type { MembersSection } from './node-config.js';
import { DEFAULT_NETWORK } from './schema.js';
import { whyUnreadable } from './wording.js';

/** In `members.folder`: the key of this node's member, and the record of its votes. */
export const MEMBER_KEY = 'key';
export const MEMBER_VOTES = 'votes.json';
/** The record of a new key. Where it is missing, the member may have voted. */
export const EMPTY_VOTES = '{}\n';

interface MemberPaths {
  readonly list: string | undefined;
  readonly folder: string | undefined;
}

/**
 * Reads the files of `[members]`, and adds what is wrong with them to `problems`.
 * @param place where a setting is given, for messages.
 */
export function readMembers(
  { list, folder }: MemberPaths,
  network: string | undefined,
  place: (key: keyof MemberPaths) => string | undefined,
  problems: string[],
): MembersSection {
  if (list === undefined) {
    if (folder !== undefined) problems.push(`${place('folder')}: members.list is missing, which names the members`);
    return { list: undefined, key: undefined, votesPath: undefined };
  }
  if (network === DEFAULT_NETWORK) {
    const reason = `needs a network with a name of its own: set network.name (is "${network}", as in all tests)`;
    problems.push(`${place('list')}: ${reason}`);
  }
  const file = readMemberList(list);
  if (typeof file === 'string') problems.push(`${place('list')}: ${JSON.stringify(list)} ${file}`);
  const loaded = typeof file === 'string' ? undefined : { path: list, file };
  if (folder === undefined) return { list: loaded, key: undefined, votesPath: undefined };
  return {
    list: loaded,
    key: readKey(folder, network, place('folder'), problems),
    votesPath: join(folder, MEMBER_VOTES),
  };
}

/** @returns what is wrong with the file, as the rest of a sentence that begins with its name. */
export function readMemberList(path: string): SignerFile | string {
  let text: string;
  try {
    text = plainText(readFileSync(path)).toString('utf8');
  } catch (error) {
    return whyUnreadable(error);
  }
  try {
    const file = readSignerFile(text);
    const { lines } = file;
    const other = lines.find(({ fingerprint, validBefore }) => fingerprint === undefined && validBefore === Infinity);
    if (other !== undefined)
      return `has a key of ${other.names[0]} that cannot vote: make one of Ed25519 with \`minichain member key\``;
    const keys = lines.flatMap(({ fingerprint }) => fingerprint ?? []);
    const twice = keys.find((key, at) => keys.indexOf(key) !== at);
    if (twice !== undefined) return `has the key ${twice} twice: each member needs a key of its own`;
    if (!lines.some(({ fingerprint, validBefore }) => fingerprint !== undefined && validBefore === Infinity)) {
      return 'names no member that can vote: it needs a line such as "acme ssh-ed25519 AAAA..." for each';
    }
    const names = lines.flatMap((line) =>
      line.validBefore === Infinity && line.namespaces === undefined ? line.names : [],
    );
    const double = names.find((name, at) => names.indexOf(name) !== at);
    if (double === undefined) return file;
    return `has two keys of ${double} that vote: remove the old line, or give it valid-before="YYYYMMDDZ"`;
  } catch (error) {
    return `cannot be used: ${(error as Error).message}`;
  }
}

function readKey(
  folder: string,
  network: string | undefined,
  place: string | undefined,
  problems: string[],
): OwnKey | undefined {
  const path = join(folder, MEMBER_KEY);
  if (existsSync(path)) return readWitnessKey(path, network === DEFAULT_NETWORK ? undefined : network, place, problems);
  problems.push(`${place}: there is no key in ${JSON.stringify(folder)}: \`minichain member key\` makes one`);
  return undefined;
}
