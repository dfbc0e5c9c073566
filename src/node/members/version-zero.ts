// The member list before it is in the log. A node pins it in its vote record, so that a changed file does not replace it.
import { votersIn, type FileKey } from '../../consensus/membership/member-file.js';
import { hasKey, type ListedMember } from '../../consensus/membership/version.js';
import type { KeptVotes } from './vote-file.js';

export type PinnedList = NonNullable<KeptVotes['zero']>;

/** Records of minichain 0.2 have no save counter, and always count as pinned. */
export function isPinned(record: KeptVotes | undefined): record is KeptVotes {
  return record !== undefined && (record.zero !== undefined || record.saves === undefined);
}

/** The list that the node last voted or counted votes with. */
export function pinnedListOf(record: KeptVotes | undefined, file: readonly FileKey[]): PinnedList | undefined {
  if (!isPinned(record)) return undefined;
  if (record.zero !== undefined) return record.zero;
  // A record of minichain 0.2 has only the names. Their keys are the voting ones in the file, or else the last ones.
  const voters = votersIn(file);
  const members = (record.lists[0] ?? []).flatMap((name): ListedMember[] => {
    const line = voters.find((voter) => voter.name === name) ?? file.findLast((other) => other.name === name);
    return line === undefined ? [] : [{ name, key: line.key }];
  });
  return { members: members.length > 0 ? members : voters, isReleased: true };
}

/** Only such a change is safe without a handover, and only it can nodes of minichain 0.2 make. */
export function differsByOneMember(one: readonly ListedMember[], other: readonly ListedMember[]): boolean {
  const changed = [...one, ...other].filter(({ key }) => !hasKey(one, key) || !hasKey(other, key));
  return new Set(changed.map(({ name }) => name)).size === 1;
}
