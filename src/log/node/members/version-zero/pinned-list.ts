// Version 0 is the member list that applies until a list is stored in the log. A node saves ("pins") version 0 in its
// vote record, so that editing members.txt does not replace it.
import { createHash } from 'node:crypto';
import { votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import { fingerprintOfKey, type ListedMember } from '../../../consensus/membership/version.js';
import { isPinned, type KeptVotes, type PinnedList } from '../record/vote-file.js';

/** Returns the list with which the node last cast or counted votes. */
export function pinnedListOf(record: KeptVotes | undefined, file: readonly FileKey[]): PinnedList | undefined {
  if (!isPinned(record)) return undefined;
  if (record.zero !== undefined) return record.zero;
  // A record of minichain 0.2 has only the members' names. For each name, use its voting key from members.txt. If the
  // name has no voting key, use its last key in the file.
  const voters = votersIn(file);
  const members = (record.lists[0] ?? []).flatMap((name): ListedMember[] => {
    const line = voters.find((voter) => voter.name === name) ?? file.findLast((other) => other.name === name);
    return line === undefined ? [] : [{ name, key: line.key }];
  });
  return { members: members.length > 0 ? members : voters, isReleased: true };
}

/** Identifies a list in version 0: SHA-256 over names and keys, as hex digits. */
export function digestOf(members: readonly ListedMember[]): string {
  const rows = members.map(({ name, key }) => `${name} ${fingerprintOfKey(key)}\n`);
  return createHash('sha256').update(rows.sort().join('')).digest('hex');
}
