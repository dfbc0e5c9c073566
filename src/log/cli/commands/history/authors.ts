import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { HistoryRow } from '../../../../client/answers.js';
import type { RequestOptions } from '../../../../client/http/http.js';
import type { AuthorName, AuthorNames } from '../../../../consensus/proofs/author-names.js';
import type { NodeClient } from '../../../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { isFile, readInput } from '../../../../cli/kit/files/files.js';
import { printable } from '../../../../cli/kit/output/format.js';

const MAX_KEY_FILE_BYTES = 16_384;
const PUBLIC_KEY = /^ssh-ed25519 (AAAA[A-Za-z0-9+/]+=*)(?:\s|$)/;

export interface KnownAuthors {
  readonly members: readonly NamedKey[];
  /** Fingerprints that the members have declared stolen, including those of keys that were never members. */
  readonly stolen: ReadonlySet<string>;
  /** From --names. */
  readonly listed: AuthorNames | undefined;
}

interface NamedKey {
  readonly name: string;
  /** The key's fingerprint. */
  readonly key: string;
}

/**
 * Returns the members' keys from all versions of the member list. Old keys are included so that a search by name also
 * finds entries that were signed before a key rotation.
 */
export async function memberKeys(client: NodeClient, request: RequestOptions): Promise<Omit<KnownAuthors, 'listed'>> {
  try {
    const { body } = await client.ask('GET /members', {}, request);
    const { versions = [] } = body;
    const stolen = new Set(versions.flatMap((version) => version.stolen ?? []));
    return { members: versions.flatMap(({ members }) => members), stolen };
  } catch (error) {
    const isRefusal = error instanceof CliError && error.exitCode === EXIT.failed;
    if (isRefusal) return { members: [], stolen: new Set() };
    throw error;
  }
}

/** The reader's own file takes precedence, but cannot clear a key that the members have declared stolen. */
export function authorOf(
  { author, time }: HistoryRow,
  { members, stolen, listed }: KnownAuthors,
): AuthorName | undefined {
  if (author === null) return undefined;
  const member = members.findLast(({ key }) => key === author);
  const named = listed?.nameOf(author, time);
  const known = named ?? member;
  return known && { name: known.name, status: stolen.has(author) ? 'stolen' : (named?.status ?? 'valid') };
}

/**
 * Resolves one --author value (a fingerprint, a name or a public key file) to fingerprints.
 * @throws CliError (usage)
 */
export async function fingerprintsOf(
  author: string,
  { members, listed }: KnownAuthors,
  stdin: Readable,
): Promise<string[]> {
  if (author.startsWith('SHA256:')) return [author];
  const keys = members.filter(({ name }) => name === author).map(({ key }) => key);
  keys.push(...(listed?.keysOf(author) ?? []));
  if (keys.length > 0) return keys;
  if (isFile(author)) return [await fingerprintOfKeyFile(author, stdin)];
  const names = [...new Set(members.map(({ name }) => name))].join(', ');
  const member = names === '' ? "a member's name" : `a member (${printable(names)})`;
  const inFile = listed === undefined ? '' : ', and --names gives it no Ed25519 key for this network';
  throw new CliError(
    `--author ${printable(author)} is not a fingerprint (SHA256:...), a public key file or ${member}${inFile}`,
    EXIT.usage,
  );
}

async function fingerprintOfKeyFile(path: string, stdin: Readable): Promise<string> {
  const bytes = await readInput({ path, stdin, what: 'the public key', maxBytes: MAX_KEY_FILE_BYTES });
  const [, blob] = PUBLIC_KEY.exec(bytes.toString().trim()) ?? [];
  if (blob === undefined) {
    throw new CliError(`${printable(path)} is not an Ed25519 public key: name the file that ends in .pub`, EXIT.usage);
  }
  return `SHA256:${createHash('sha256').update(blob, 'base64').digest('base64').replace(/=+$/, '')}`;
}
