// Warnings about changes to members.txt that may not take effect, or that weaken the log.
import { shellWord } from '../../../../common/text/shell-quote.js';
import { list, plural } from '../../../../common/text/words.js';
import { quorumOf, toleratedDishonest } from '../../../consensus/membership/finality.js';
import { hasVote, nameOf, type KeyLine } from '../../files/members-file.js';
import { includesKey, type ListInForce, type Voter } from './list-in-force.js';

const RECOVER = '`minichain member recover`';

export function votersOf(keys: readonly KeyLine[]): Voter[] {
  return keys.flatMap((line) => {
    const key = line.signer.fingerprint;
    return key !== undefined && hasVote(line) ? { name: nameOf(line), key } : [];
  });
}

/** Returns a warning if a node would ignore this file because it is older than the list in force. */
export function staleWarning(
  path: string,
  keys: readonly KeyLine[],
  inForce: ListInForce | undefined,
): string | undefined {
  if (inForce?.version === undefined) return undefined;
  const lacking = inForce.voters.find(({ key }) => !keys.some(({ signer }) => signer.fingerprint === key));
  const retired = votersOf(keys).find(({ key }) => includesKey(inForce.retired, key));
  const reason = lacking
    ? `lacks the key of ${lacking.name}, which is in force`
    : retired && `gives a vote to a retired key of ${retired.name}`;
  if (reason === undefined) return undefined;
  const remedy =
    inForce.version === 0
      ? "Replace it with another member's file"
      : `Replace it with \`minichain member export --out ${shellWord(path)}\``;
  return `${path} is stale and approves nothing: it ${reason}. ${remedy}, then repeat any change.`;
}

/**
 * Returns warnings if a change of the member list may fail to reach a quorum. A change needs a quorum of the old list
 * and a quorum of the new one. A node whose key is being added is assumed to be running.
 * @param missing the old voters that cannot be reached.
 */
export function quorumWarnings(old: readonly Voter[], wanted: readonly Voter[], missing: readonly Voter[]): string[] {
  const leaving = old.filter(({ key }) => !includesKey(wanted, key));
  if (leaving.length === 0 && wanted.length === old.length) return [];
  const reachable = (voters: readonly Voter[]): Voter[] => voters.filter(({ key }) => !includesKey(missing, key));
  const warnings: string[] = [];
  if (reachable(wanted).length < quorumOf(wanted.length)) {
    const absent = wanted.filter(({ key }) => includesKey(missing, key));
    warnings.push(
      `The new list has no reachable quorum: it needs ${quorumOf(wanted.length)} of ${wanted.length} members, and ` +
        `${namesOf(absent)} cannot be reached. The change stays pending until enough members are back.`,
    );
  }
  const needed = `The change needs a quorum of the list in force (${quorumOf(old.length)} of ${old.length})`;
  if (reachable(old).length < quorumOf(old.length)) {
    warnings.push(
      `${needed}, but ${namesOf(missing)} cannot be reached. If the quorum is permanently lost, use ${RECOVER}.`,
    );
  } else if (reachable(old).length - reachable(leaving).length < quorumOf(old.length)) {
    warnings.push(
      `${needed}, so it depends on the old key of ${namesOf(reachable(leaving))}. Keep a node running with that key ` +
        `and the same change until the new list is in force. If the key is lost, use ${RECOVER}.`,
    );
  }
  return warnings;
}

/** Returns a warning if the list changes to a size that adds members without adding protection against dishonest ones. */
export function sizeWarning(oldSize: number, size: number): string | undefined {
  if (size === oldSize || size <= 5 || size === 7) return undefined;
  return (
    `A list of ${size} members tolerates ${plural(toleratedDishonest(size), 'dishonest member')}, and a list of 5 or 7 ` +
    `tolerates ${toleratedDishonest(7)}. Use 4, 5 or 7 members if you can; other companies can run nodes without a vote.`
  );
}

export function namesOf(voters: readonly Voter[]): string {
  return list(voters.map(({ name }) => name));
}
