import { fileKeysOf, type FileKey } from '../../src/log/consensus/membership/member-file.js';
import { inForce, versionOf, versionZero } from '../../src/log/consensus/membership/version.js';
import type { ListVersions, ListedMember, Proposal } from '../../src/log/consensus/membership/version.js';
import { readSignerFile } from '../../src/consensus/proofs/allowed-signers.js';
import { testKey } from './signing.js';

/** Genesis hash of the network that proofSignedAt uses. */
export const GENESIS = 'ab'.repeat(32);

const keys = new Map<string, string>();

/** @param label a member's name, or `name:key` to give the member the test key of another name. */
export function member(label: string): ListedMember {
  const [name = '', keyName = name] = label.split(':');
  const key = keys.get(keyName) ?? Buffer.from(testKey(keyName).publicKey).toString('hex');
  keys.set(keyName, key);
  return { name, key };
}

export function successorOf(versions: ListVersions, labels: readonly string[], more: Partial<Proposal> = {}): Proposal {
  const { number, id } = inForce(versions);
  const empty = { stolen: [], dated: [], past: [], recovery: undefined };
  return { ...empty, number: number + 1, after: id, members: labels.map(member), ...more };
}

export function withVersion(versions: ListVersions, proposal: Proposal, time: number): ListVersions {
  return [...versions, versionOf(proposal, 'cd'.repeat(32), time)];
}

/**
 * @param lists the member labels of versions 1, 2 and so on.
 * @param time the time at which every version takes effect.
 */
export function versionsOf(lists: readonly (readonly string[])[], time = 2_000): ListVersions {
  let versions: ListVersions = [versionZero(GENESIS, (lists[0] ?? []).map(member))];
  for (const labels of lists) versions = withVersion(versions, successorOf(versions, labels), time);
  return versions;
}

export function fileOf(...lines: string[]): FileKey[] {
  return fileKeysOf(readSignerFile(lines.join('')), GENESIS);
}
