import { list } from '../../../../common/text/words.js';
import { changeOf, pendingChanges, type PendingChange } from '../../../consensus/membership/approvals.js';
import { confirmersOf } from '../../../consensus/membership/endorsement.js';
import { fingerprintOfFile, fingerprintOfVersions } from '../../../consensus/membership/export.js';
import { votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import {
  hasKey,
  proposalText,
  type ListedMember,
  type Version,
  fingerprintOfKey,
} from '../../../consensus/membership/version.js';
import type { Approver } from './approver.js';
import type { ChangeView, Members, VersionView } from '../members-schemas.js';
import type { Membership } from './membership.js';

const viewOf = ({ name, key }: ListedMember): { name: string; key: string } => ({ name, key: fingerprintOfKey(key) });
const undated = ({ name, key }: ListedMember): FileKey => ({
  name,
  key,
  validAfter: undefined,
  validBefore: undefined,
  isStolen: false,
});
const namesOf = (members: readonly ListedMember[]): string => list([...new Set(members.map(({ name }) => name))]);

/** Describes the member list for operators: its versions, pending changes, and what needs attention. */
export class ListReport {
  /** Cache of fingerprints by version id. */
  readonly #fingerprints = new Map<string, string>();

  constructor(
    private readonly membership: Pick<
      Membership,
      'file' | 'gate' | 'presence' | 'scan' | 'uninstalledRecovery' | 'version' | 'versions' | 'wish' | 'zero'
    >,
    private readonly approver: Approver,
  ) {}

  /** The known versions. Version 0 is listed only while it is in force, because it is not part of the log. */
  get versions(): VersionView[] {
    const { versions } = this.membership;
    return (versions.length === 1 ? versions : versions.slice(1)).map((version) => ({
      number: version.number,
      id: version.id,
      fingerprint: this.fingerprintOf(version),
      fileFingerprint: fingerprintOfFile(version.members.map(undated), versions[0].id),
      block: version.block,
      since: version.number === 0 ? null : new Date(version.time * 1000).toISOString(),
      members: version.members.map(viewOf),
      stolen: version.stolen.map(fingerprintOfKey),
      isRecovery: version.recovery !== undefined,
    }));
  }

  get pending(): ChangeView[] {
    const { scan, versions, wish } = this.membership;
    const changes = pendingChanges(versions, scan.counted);
    const wished = wish.kind === 'stale' ? undefined : proposalText(wish.proposal);
    const isOwn = ({ proposal }: PendingChange): boolean => proposalText(proposal) === wished;
    if (wish.kind === 'change' && !changes.some(isOwn)) changes.push(changeOf(versions, wish.proposal, []));
    return changes.map((change) => this.#viewOfChange(change, isOwn(change)));
  }

  get file(): NonNullable<Members['file']> {
    const { file, wish } = this.membership;
    const { fingerprint } = file;
    if (file.problem !== undefined) return { state: 'broken', problem: file.problem, fingerprint };
    return { state: wish.kind, problem: wish.kind === 'stale' ? wish.reason : null, fingerprint };
  }

  /** Messages about problems with the member list that this node's operator must fix. */
  get warnings(): string[] {
    const { file, uninstalledRecovery } = this.membership;
    return [
      file.problem && `${file.problem}. The node keeps its current list`,
      ...file.warnings,
      this.approver.failure,
      uninstalledRecovery &&
        `other members have installed version ${uninstalledRecovery} with \`minichain member recover\`: install their file here too`,
      this.#keyProblem(),
    ].filter((text) => typeof text === 'string');
  }

  get notes(): string[] {
    const { file, version, wish } = this.membership;
    const advice =
      version.number === 0 ? "Copy another member's file" : '`minichain member export` writes the current list';
    return [
      ...this.warnings,
      wish.kind === 'stale' && `${file.path} is stale and approves nothing: ${wish.reason}. ${advice}`,
      this.#otherFiles(),
      this.#unconfirmed(),
    ].filter((text) => typeof text === 'string');
  }

  fingerprintOf({ id, number }: Version): string {
    const { file, versions } = this.membership;
    if (number === 0) return file.fingerprint;
    const [zero, ...later] = versions;
    const fingerprint = this.#fingerprints.get(id) ?? fingerprintOfVersions([zero, ...later.slice(0, number)]);
    this.#fingerprints.set(id, fingerprint);
    return fingerprint;
  }

  #keyProblem(): string | undefined {
    const { file, gate, wish } = this.membership;
    const { key, member } = gate;
    if (key === undefined || member !== undefined) return undefined;
    const start = `the key of this node (${fingerprintOfKey(key)}) has no vote`;
    if (wish.kind !== 'stale' && hasKey(votersIn(file.keys), key)) return `${start} until the members have approved it`;
    return `${start}: it is not in the list, so the node only follows`;
  }

  #otherFiles(): string | undefined {
    const { file, version } = this.membership;
    const others = version.number === 0 ? this.membership.presence.withOtherFile(file.fingerprint) : [];
    if (others.length === 0) return undefined;
    return `the members.txt of ${list(others)} differs from this one; until version 1 all need the same file, dates included`;
  }

  #unconfirmed(): string | undefined {
    const { file, gate, zero } = this.membership;
    const hasOtherList = this.membership.presence.members().some(({ hasSameList }) => hasSameList === false);
    if (!zero?.isProvisional || !(zero.needsConfirmation || hasOtherList)) return undefined;
    const { needed } = confirmersOf(file.keys, gate.key);
    const advice =
      'If their nodes are running, start this node with the current list, which `minichain member export` writes on their nodes';
    return `this node waits until ${needed} of the members in ${file.path} confirm which list is in force. ${advice}`;
  }

  #viewOfChange(change: PendingChange, isOwn: boolean): ChangeView {
    const { approved, notApproved, proposal, required } = change;
    const { members } = this.membership.version;
    const added = proposal.members.filter(({ key }) => !hasKey(members, key));
    const removed = members.filter(({ key }) => !hasKey(proposal.members, key));
    const what = describeChange(added, removed, proposal.stolen.length);
    return {
      version: proposal.number,
      added: added.map(viewOf),
      removed: removed.map(viewOf),
      stolen: proposal.stolen.map(fingerprintOfKey),
      approved: approved.map(viewOf),
      notApproved: notApproved.map(viewOf),
      required: required.map(viewOf),
      isOwn,
      summary: `version ${proposal.number} ${what}; ${describeProgress(change, added)}`,
    };
  }
}

function describeChange(added: readonly ListedMember[], removed: readonly ListedMember[], stolenKeys: number): string {
  const isIn = (others: readonly ListedMember[]) => (member: ListedMember) =>
    others.some(({ name }) => name === member.name);
  const replaced = added.filter(isIn(removed));
  const [joined, left] = [added, removed].map((members) => members.filter((member) => !isIn(replaced)(member)));
  const parts = [
    joined?.length && `adds ${namesOf(joined)}`,
    left?.length && `removes ${namesOf(left)}`,
    replaced.length > 0 && `replaces the key of ${namesOf(replaced)}`,
    stolenKeys > 0 && `declares ${stolenKeys === 1 ? 'a key' : `${stolenKeys} keys`} stolen`,
  ].filter((part) => typeof part === 'string');
  return parts.length === 0 ? 'moves the list into the log' : list(parts);
}

function describeProgress(
  { approved, isAccepted, notApproved }: PendingChange,
  added: readonly ListedMember[],
): string {
  if (isAccepted) return 'it is approved, and takes effect when its block is final';
  const everyone = [...approved, ...notApproved];
  const label = ({ name, key }: ListedMember): string => {
    const hasTwoKeys = everyone.some((other) => other.name === name && other.key !== key);
    return hasTwoKeys ? `${name} (${hasKey(added, key) ? 'new' : 'old'} key)` : name;
  };
  const missing = `not yet by ${list(notApproved.map(label))}`;
  return approved.length === 0
    ? `no approval is in a block yet`
    : `approved by ${list(approved.map(label))}, ${missing}`;
}
