// The edits that `member add` and `member remove` make to the lines of members.txt.
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { asEnded, asRestored, asStarted, asStolen, hasVote, nameOf } from '../../files/members-file.js';
import type { FileLine, KeyLine } from '../../files/members-file.js';
import { printable } from '../../../../cli/kit/output/format.js';
import { includesKey, type ListInForce } from './list-in-force.js';

const NEW_KEY = 'The member needs a new key, which `minichain member key` makes in an empty folder';

export interface EditContext {
  readonly path: string;
  readonly lines: readonly FileLine[];
  /** The lines that apply to this network. */
  readonly keys: readonly KeyLine[];
  /**
   * The member list in force, or undefined if the node did not report it. If it is undefined, isPending() is false for
   * every key.
   */
  readonly inForce: ListInForce | undefined;
  readonly isStolen: boolean;
  /** Current time in seconds since the epoch. */
  readonly now: number;
}

export interface Edit {
  readonly lines: readonly FileLine[];
  readonly summary: string;
  readonly warnings: readonly string[];
}

/** Maps each old line to its replacement, or to `dropped` to delete it. */
type Replacements = Map<FileLine, KeyLine | 'dropped'>;

/**
 * Adds a new member, gives an existing member a new key, or withdraws the removal of a key.
 * @throws CliError (usage)
 */
export function addKey(context: EditContext, added: KeyLine): Edit {
  const { path, keys, inForce, isStolen, now } = context;
  const name = nameOf(added);
  const listed = keys.find(({ signer }) => signer.fingerprint === added.signer.fingerprint);
  checkNotRetired(context, added, listed);
  if (listed !== undefined && !listed.signer.names.includes(name)) {
    throw refusal(`${path} has this key already, under the name ${nameOf(listed)}`);
  }
  const others = linesOf(context, name).filter((line) => line !== listed);
  if (listed !== undefined && hasVote(listed)) return declarePredecessorStolen(context, name, others);

  const current = others.filter((line) => isInForce(context, line) || (hasVote(line) && !isPending(context, line)));
  // If the member has no current key, --stolen applies to its retired keys. A retired key is still useful to a thief,
  // who can backdate a signature.
  const ending = isStolen && current.length === 0 ? others : current;
  const replacements: Replacements = new Map();
  for (const line of others) if (isPending(context, line)) replacements.set(line, 'dropped');
  for (const line of ending) replacements.set(line, isStolen ? asStolen(line, now) : asEnded(line, now));
  if (listed === undefined) {
    const lines = [...replaced(context, replacements), asStarted(added, now)];
    return { lines, summary: `Added ${name} to ${path}.`, warnings: others.filter(hasVote).map(replacementWarning) };
  }
  replacements.set(listed, asRestored(listed));
  return {
    lines: replaced(context, replacements),
    summary: `Restored the vote of ${name} in ${path}.`,
    warnings: [
      ...current.filter(hasVote).map(replacementWarning),
      ...(listed.isStolen ? [`${path} no longer declares this key stolen.`] : []),
      ...(inForce === undefined ? [`If this key has already left the list, it cannot return. ${NEW_KEY}.`] : []),
    ],
  };
}

/**
 * Ends the vote of a member, or withdraws a key that is not in force yet.
 * @throws CliError (usage)
 */
export function removeMember(context: EditContext, name: string): Edit {
  const { path, isStolen, now } = context;
  const own = linesOf(context, name);
  const voting = own.filter(hasVote);
  if (!isStolen && voting.some((line) => isPending(context, line))) return withdrawKey(context, name, own);
  // If the member has no voting key, --stolen applies to its retired keys. A retired key is still useful to a thief,
  // who can backdate a signature.
  const ending = isStolen && voting.length === 0 ? own.filter((line) => !line.isStolen) : voting;
  if (ending.length === 0) throw refusal(`${path} gives no vote to ${name}`);
  const end = isStolen ? asStolen : asEnded;
  return {
    lines: replaced(context, new Map(ending.map((line) => [line, end(line, now)]))),
    summary: isStolen ? `Declared the key of ${name} stolen in ${path}.` : `Removed the vote of ${name} from ${path}.`,
    warnings: [],
  };
}

function replacementWarning(line: KeyLine): string {
  return (
    `${nameOf(line)} already has the key ${line.signer.fingerprint ?? 'of another type'}, which the added key replaces. ` +
    'If the added key belongs to another company, withdraw the change and give that company its own name.'
  );
}

function checkNotRetired(context: EditContext, added: KeyLine, listed: KeyLine | undefined): void {
  const { inForce } = context;
  if (isInForce(context, added)) return;
  // A line with an end date is either a retired key or a removal that has not taken effect yet. Only the list in force
  // can tell them apart. If the node did not report that list, the key does not count as retired.
  const hasEnded = listed !== undefined && (listed.isStolen || (inForce !== undefined && !hasVote(listed)));
  if (!hasEnded && !includesKey(inForce?.retired ?? [], added.signer.fingerprint)) return;
  throw refusal(`this key is ${listed?.isStolen ? 'declared stolen' : 'retired'} and cannot return. ${NEW_KEY}`);
}

/**
 * Handles `member add` for a key that is already in the file. With `--stolen`, declares the member's previous key
 * stolen. Otherwise there is nothing to change, and the edit is refused.
 */
function declarePredecessorStolen(context: EditContext, name: string, others: readonly KeyLine[]): Edit {
  const { path, isStolen, now } = context;
  const previous = others.toSorted((one, other) => one.signer.validBefore - other.signer.validBefore).at(-1);
  if (!isStolen || previous === undefined || previous.isStolen) throw refusal(`${path} has this key already`);
  return {
    lines: replaced(context, new Map([[previous, asStolen(previous, now)]])),
    summary: `Declared the previous key of ${name} stolen in ${path}.`,
    warnings: [],
  };
}

function withdrawKey(context: EditContext, name: string, own: readonly KeyLine[]): Edit {
  const replacements: Replacements = new Map(
    own.filter((line) => isPending(context, line)).map((line) => [line, 'dropped']),
  );
  const previous = own.find((line) => isInForce(context, line));
  let outcome = '';
  if (previous?.isStolen) outcome = ` Its key in force is still declared stolen, so ${name} will leave the list.`;
  else if (previous !== undefined) {
    replacements.set(previous, asRestored(previous));
    outcome = ` Its key in force keeps its vote; to remove ${name}, run the command again.`;
  }
  const summary = `Withdrew the pending key of ${name} from ${context.path}.${outcome}`;
  return { lines: replaced(context, replacements), summary, warnings: [] };
}

function linesOf({ keys }: EditContext, name: string): KeyLine[] {
  return keys.filter(({ signer }) => signer.names.includes(name));
}

function isInForce({ inForce }: EditContext, { signer }: KeyLine): boolean {
  return includesKey(inForce?.voters ?? [], signer.fingerprint);
}

/** Reports whether the file gives a vote to a key that has never been in force. */
function isPending({ inForce }: EditContext, line: KeyLine): boolean {
  if (inForce === undefined || !hasVote(line)) return false;
  return !includesKey([...inForce.voters, ...inForce.retired], line.signer.fingerprint);
}

function replaced({ lines }: EditContext, replacements: Replacements): FileLine[] {
  return lines.map((line) => replacements.get(line) ?? line).filter((line) => line !== 'dropped');
}

function refusal(message: string): CliError {
  return new CliError(printable(message), EXIT.usage);
}
