import { createHash } from 'node:crypto';
import type { FileKey } from '../../../consensus/membership/member-file.js';
import type { ListedMember, MemberKey, Version } from '../../../consensus/membership/version.js';
import { fingerprintOfKey } from '../../../consensus/membership/version.js';
import { verifierKey } from '../../../consensus/proofs/log/checkpoint.js';

/** Identifies a list in version 0, as minichain 0.2 does: SHA-256 over names and keys, as hex digits. */
export function digestOf(members: readonly ListedMember[]): string {
  const rows = members.map(({ name, key }) => `${name} ${fingerprintOfKey(key)}\n`);
  return createHash('sha256').update(rows.sort().join('')).digest('hex');
}

/** The members that vote in one version of the member list. */
export class Voters {
  readonly names: readonly string[];
  /** A digest that is equal on nodes with the same list. From version 1 on, it is the version id. */
  readonly digest: string;
  readonly #counted: readonly ListedMember[];

  constructor(
    readonly version: Version,
    file: readonly FileKey[],
  ) {
    const { id, members, number } = version;
    this.names = members.map(({ name }) => name);
    this.digest = number === 0 ? digestOf(members) : id;
    // Nodes of minichain 0.2 count votes by keys that have since been replaced. To verify the certificates of such
    // nodes, version 0 must count those keys too.
    this.#counted = number === 0 ? [...members, ...file.filter(({ isStolen }) => !isStolen)] : members;
  }

  /** Returns the member for which a vote by this key counts. */
  nameOf(key: MemberKey): string | undefined {
    return this.#counted.find((member) => member.key === key)?.name;
  }

  /** Returns the member whose current voting key this is. */
  voterOf(key: MemberKey): string | undefined {
    return this.version.members.find((member) => member.key === key)?.name;
  }

  /** Returns a member's key in the format that log monitors accept. */
  static verifierKeyOf({ name, key }: ListedMember): string {
    return verifierKey(name, Buffer.from(key, 'hex'));
  }
}
