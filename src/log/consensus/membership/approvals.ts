// Counts the approvals in the chain to determine when the member list changes.
import { quorumOf } from './finality.js';
import { hasKey, hasSameMembers, inForce, isRetired, isWellFormed, proposalText, readProposal } from './version.js';
import type { ListVersions, ListedMember, MemberKey, Proposal } from './version.js';

/** A signed entry in which the owner of a key approves a proposal for the next member list. */
export interface Approval {
  readonly key: MemberKey;
  readonly proposal: Proposal;
  /** The text of the proposal. */
  readonly text: string;
  /** Orders the approvals that one key has signed. Only the one with the highest serial counts. */
  readonly serial: number;
}

export interface PendingChange {
  readonly proposal: Proposal;
  readonly approved: readonly ListedMember[];
  /**
   * All members of the old and the new list that have not approved. The change may take effect without some of them.
   */
  readonly notApproved: readonly ListedMember[];
  /** The subset of `notApproved` that must approve before the change takes effect: keys that are new to the log. */
  readonly required: readonly ListedMember[];
  readonly isAccepted: boolean;
}

const APPROVAL = /^([^]*\n)serial ([1-9]\d{0,8})\n$/;

export function approvalText(proposal: Proposal, serial: number): string {
  return `${proposalText(proposal)}serial ${serial}\n`;
}

/**
 * Parses the data of a signed entry.
 * @returns undefined for any text that is not exactly an approval.
 */
export function readApproval(key: MemberKey, data: string): Approval | undefined {
  const [, text = '', serial] = APPROVAL.exec(data) ?? [];
  const proposal = readProposal(text);
  return proposal && { key, proposal, text, serial: Number(serial) };
}

/**
 * Returns the approvals that count after one more block. An approval by a key outside the member list counts only while
 * some member approves a proposal that includes this key. Unknown keys therefore cannot make the result grow.
 * @param current the approvals that counted before the block.
 * @param added the approvals in the block, in order.
 */
export function approvalsAfter(
  versions: ListVersions,
  current: readonly Approval[],
  added: readonly Approval[],
): readonly Approval[] {
  if (added.length === 0) return current;
  const { id, number, members } = inForce(versions);
  const byKey = new Map(current.map((approval) => [approval.key, approval]));
  const isNamed = (key: MemberKey): boolean =>
    members.some((member) => hasKey(byKey.get(member.key)?.proposal.members ?? [], key));
  const note = (approval: Approval): void => {
    const { key, proposal, serial } = approval;
    const isForNext = proposal.after === id && proposal.number === number + 1;
    if (isForNext && serial > (byKey.get(key)?.serial ?? 0)) byKey.set(key, approval);
  };
  for (const approval of added) if (hasKey(members, approval.key)) note(approval);
  for (const approval of added) if (!hasKey(members, approval.key) && isNamed(approval.key)) note(approval);
  return [...byKey.values()].filter(({ key }) => hasKey(members, key) || isNamed(key));
}

/** Returns the valid proposals for the next member list that have approvals, most approvals first. */
export function pendingChanges(versions: ListVersions, current: readonly Approval[]): PendingChange[] {
  const byText = new Map<string, { proposal: Proposal; keys: MemberKey[] }>();
  for (const { text, proposal, key } of current) {
    byText.set(text, { proposal, keys: [...(byText.get(text)?.keys ?? []), key] });
  }
  return [...byText.values()]
    .filter(({ proposal }) => isSuccessor(versions, proposal))
    .map(({ proposal, keys }) => changeOf(versions, proposal, keys))
    .sort((one, other) => other.approved.length - one.approved.length);
}

/**
 * Returns the proposal that has enough approvals to take effect, if any. There is at most one, because any two quorums
 * of the old list overlap, and only one approval per key counts.
 */
export function acceptedBy(versions: ListVersions, current: readonly Approval[]): Proposal | undefined {
  return pendingChanges(versions, current).find(({ isAccepted }) => isAccepted)?.proposal;
}

/**
 * Evaluates a proposal that `keys` have approved. To be accepted, it needs approval from a quorum of the old list, a
 * quorum of the new list, and every new key. In a proposal for version 1, all keys count as new.
 */
export function changeOf(versions: ListVersions, proposal: Proposal, keys: readonly MemberKey[]): PendingChange {
  const now = inForce(versions);
  const hasApproved = ({ key }: ListedMember): boolean => keys.includes(key);
  const hasQuorum = (list: readonly ListedMember[]): boolean =>
    list.filter(hasApproved).length >= quorumOf(list.length);
  const added = proposal.members.filter(({ key }) => !hasKey(now.members, key));
  const everyone = [...now.members, ...added];
  const required = (now.number === 0 ? proposal.members : added).filter((member) => !hasApproved(member));
  return {
    proposal,
    approved: everyone.filter(hasApproved),
    notApproved: everyone.filter((member) => !hasApproved(member)),
    required,
    isAccepted: hasQuorum(now.members) && hasQuorum(proposal.members) && required.length === 0,
  };
}

function isSuccessor(versions: ListVersions, { number, members, stolen, dated, past, recovery }: Proposal): boolean {
  const now = inForce(versions);
  if (recovery !== undefined || !isWellFormed(members)) return false;
  if (members.some(({ key }) => isRetired(versions, key) || stolen.includes(key))) return false;
  if (members.some(({ name, key }) => now.members.some((old) => old.key === key && old.name !== name))) return false;
  if (number === 1) return true;
  // A proposal that only repeats the list in force is not a successor. Approving it merely withdraws the key's earlier
  // approval.
  return dated.length === 0 && past.length === 0 && (stolen.length > 0 || !hasSameMembers(members, now.members));
}
