import type { FileKey } from '../../../consensus/membership/member-file.js';
import type { ListedMember, MemberKey, Version } from '../../../consensus/membership/version.js';
import { verifierKey } from '../../../consensus/proofs/log/checkpoint.js';
import { digestOf } from '../version-zero/pinned-list.js';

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
    // Certificates that minichain 0.2 stored can contain votes by keys that have since been replaced, so version 0
    // counts those keys too.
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
