// Determines which proposal a node approves, based on its company's members.txt.
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, hasSameMembers, inForce, isRetired, isWellFormed, stolenIn } from './version.js';
import type { ListVersions, ListedMember, Proposal } from './version.js';

export type MemberFileIntent =
  /** The file describes the list in force. Approving `proposal` withdraws an earlier approval. */
  | { readonly kind: 'same'; readonly proposal: Proposal }
  /** The file's members differ from the list in force, or the file declares a key stolen. */
  | { readonly kind: 'change'; readonly proposal: Proposal }
  /** The file is older than the list in force, or was edited incorrectly. The node approves nothing. */
  | { readonly kind: 'stale'; readonly reason: string };

export function intentOf(versions: ListVersions, file: readonly FileKey[]): MemberFileIntent {
  const reason = whyStale(versions, file);
  if (reason !== undefined) return { kind: 'stale', reason };
  const now = inForce(versions);
  const members = votersIn(file);
  const stolen = file.flatMap(({ key, isStolen }) => (isStolen && !stolenIn(versions).includes(key) ? key : []));
  const isSameList = hasSameMembers(members, now.members);
  const proposal: Proposal = {
    number: now.number + 1,
    after: now.id,
    members,
    stolen,
    ...(now.number === 0 ? listsBeforeTheLog(now.members, members, file) : { dated: [], past: [] }),
    recovery: undefined,
  };
  return { kind: isSameList && stolen.length === 0 ? 'same' : 'change', proposal };
}

/** Returns the earlier lists that version 1 must record so that proofs signed under version 0 remain valid. */
export function listsBeforeTheLog(
  zero: readonly ListedMember[],
  members: readonly ListedMember[],
  file: readonly FileKey[],
): Pick<Proposal, 'dated' | 'past'> {
  const hasDates = file.some(({ validAfter, validBefore }) => (validAfter ?? validBefore) !== undefined);
  // Lines marked `# stolen` are kept in `dated`, because an old list would have a lower quorum without them.
  return { dated: hasDates ? file : [], past: hasSameMembers(zero, members) ? [] : [zero] };
}

/**
 * Returns the reason why the file is stale, if it is. A file that lacks a current member's line is stale; it does not
 * propose to remove that member. Otherwise, restoring a backup of the file would undo the addition of a member.
 */
function whyStale(versions: ListVersions, file: readonly FileKey[]): string | undefined {
  const { members } = inForce(versions);
  const lacking = members.find(({ key }) => !hasKey(file, key));
  if (lacking !== undefined) return `it lacks the key of ${lacking.name}, which is in force`;
  const voters = votersIn(file);
  if (!isWellFormed(voters)) return 'it must give a vote to at least one member, and to only one key of each';
  const retired = voters.find(({ key }) => isRetired(versions, key));
  if (retired !== undefined) return `it gives a vote to a retired key of ${retired.name}`;
  const renamed = members.find(({ name, key }) => voters.some((voter) => voter.key === key && voter.name !== name));
  return renamed && `it gives the key of ${renamed.name} another name`;
}
