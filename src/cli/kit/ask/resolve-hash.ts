import { matchesHashPart, readPastedHash } from '../../../common/text/pasted.js';
import { CliError, EXIT } from '../exit.js';
import { count, plural, printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';
import type { NodeClient } from './node-client.js';
import { newestEntries, newestSideBlocks, SEARCHED_BLOCKS, sideEntries } from './search-texts.js';

const KINDS = {
  entry: "give an entry's id (64 hex digits) or its first digits",
  block: 'give a height, a block hash (64 hex digits) or its first digits',
} as const;

/**
 * Resolves a full hash, a prefix, or a hash as tables shorten it ("00008e01…0548") to the full hash. Partial hashes are
 * searched for in the mempool and the newest 2,000 blocks of the active chain, and then in the side blocks at those heights.
 * @throws CliError if the text is not a hash, or does not match exactly one hash.
 */
export async function resolveHash(client: NodeClient, given: string, kind: keyof typeof KINDS): Promise<string> {
  const part = readPastedHash(given);
  if (part?.isWhole) return part.start;
  if (part === undefined) throw new CliError(`${KINDS[kind]}, got "${printable(given, 80)}"`, EXIT.usage);
  const found = new Set<string>();
  const collect = (hash: string): void => {
    if (matchesHashPart(part, hash)) found.add(hash);
  };
  let blocksRead = 0;
  const pending = kind === 'entry' ? [{ prefix: part.start }] : [];
  for await (const { entries, blocks } of newestEntries(client, SEARCHED_BLOCKS, pending)) {
    if (kind === 'entry') for (const { entry } of entries) collect(entry.id);
    else for (const { hash } of blocks) collect(hash);
    blocksRead += blocks.length;
  }
  if (found.size === 0) {
    const sides = await newestSideBlocks(client);
    if (kind === 'entry') for await (const { entry } of sideEntries(client, sides)) collect(entry.id);
    else for (const { hash } of sides) collect(hash);
  }
  const [only, other] = [...found];
  if (only === undefined) {
    const where = `${kind === 'entry' ? 'the mempool and ' : ''}the newest ${plural(blocksRead, 'block')}`;
    throw new CliError(`no ${kind} in ${where} has the hash ${printable(given, 80)}: give all 64 digits`, EXIT.failed);
  }
  if (other !== undefined) {
    const hint = `${only.slice(0, 20)}… and ${other.slice(0, 20)}…`;
    throw new CliError(
      `${printable(given, 80)} matches ${count(found.size)} hashes (${hint}): give more digits`,
      EXIT.failed,
    );
  }
  return only;
}

/** Reports whether an entry is in the node's active chain. The states "pending" and "dropped" may be out of date. */
export async function isInBlock(client: NodeClient, given: string): Promise<boolean> {
  const id = await resolveHash(client, given, 'entry');
  return (await client.ask('GET /transactions/:id', { params: { id } })).body.block !== null;
}

/** Warns if digits that were read as a height look like the start of a mined block's hash. */
export function warnOfLeadingZeros(digits: string, { stderr }: Pick<Terminal, 'stderr'>): void {
  if (!/^0\d{3}/.test(digits)) return;
  stderr.write(
    `minichain: warning: ${digits} is read as height ${count(Number(digits))}. Block hashes begin with zeros, so ` +
      'give more digits if you mean a hash\n',
  );
}

/**
 * Parses an option that needs a full hash, because no node is available to complete a prefix.
 * @throws CliError (usage)
 */
export function fullHashOf(given: string, option: string): string {
  const part = readPastedHash(given);
  if (part?.isWhole) return part.start;
  throw new CliError(
    `${option} must be a block hash with all its 64 hex digits, got "${printable(given, 80)}"`,
    EXIT.usage,
  );
}

/**
 * Resolves a name that a narrow table truncated ("node-with-a-lo…") to the full name.
 * @param list fetches all names; called only if the name is truncated.
 * @throws CliError unless exactly one name has this prefix.
 */
export async function resolveName(given: string, list: () => Promise<readonly string[]>): Promise<string> {
  const [, start] = /^(.+?)(?:…|\.\.\.)$/.exec(given) ?? [];
  if (start === undefined) return given;
  const [only, other] = new Set((await list()).filter((name) => name.startsWith(start)));
  if (only !== undefined && other === undefined) return only;
  const why = only === undefined ? 'no name matches' : 'more than one name matches';
  throw new CliError(`${why} ${printable(given, 80)}: give the full name`, EXIT.failed);
}
