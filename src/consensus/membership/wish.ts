// From a company's members.txt to the successor that its node approves.
import { votersIn, type FileKey } from './member-file.js';
import { hasKey, hasSameMembers, inForce, isRetired, isWellFormed, stolenIn } from './version.js';
import type { History, ListedMember, Proposal } from './version.js';

export type Wish =
  /** The file describes the list in force. Approving `proposal` withdraws an earlier approval. */
  | { readonly kind: 'same'; readonly proposal: Proposal }
  /** The file asks for other members, or declares a key stolen. */
  | { readonly kind: 'change'; readonly proposal: Proposal }
  /** The file is older than the list in force, or was edited wrongly. It approves nothing. */
  | { readonly kind: 'stale'; readonly reason: string };

export function wishOf(history: History, file: readonly FileKey[]): Wish {
  const reason = whyStale(history, file);
  if (reason !== undefined) return { kind: 'stale', reason };
  const now = inForce(history);
  const members = votersIn(file);
  const stolen = file.flatMap(({ key, isStolen }) => (isStolen && !stolenIn(history).includes(key) ? key : []));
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

/** What version 1 has to record, so that the proofs of version 0 keep verifying. */
export function listsBeforeTheLog(
  zero: readonly ListedMember[],
  members: readonly ListedMember[],
  file: readonly FileKey[],
): Pick<Proposal, 'dated' | 'past'> {
  const hasDates = file.some(({ validAfter, validBefore }) => (validAfter ?? validBefore) !== undefined);
  // Stolen lines stay: without them, an old list would have a lower quorum.
  return { dated: hasDates ? file : [], past: hasSameMembers(zero, members) ? [] : [zero] };
}

/** A missing line is not a removal: otherwise a restored backup of the file would undo a change. */
function whyStale(history: History, file: readonly FileKey[]): string | undefined {
  const { members } = inForce(history);
  const lacking = members.find(({ key }) => !hasKey(file, key));
  if (lacking !== undefined) return `it lacks the key of ${lacking.name}, which is in force`;
  const voters = votersIn(file);
  if (!isWellFormed(voters)) return 'it must give a vote to at least one member, and to only one key of each';
  const retired = voters.find(({ key }) => isRetired(history, key));
  if (retired !== undefined) return `it gives a vote to a retired key of ${retired.name}`;
  const renamed = members.find(({ name, key }) => voters.some((voter) => voter.key === key && voter.name !== name));
  return renamed && `it gives the key of ${renamed.name} another name`;
}
