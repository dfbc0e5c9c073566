import { quorumOf } from '../../../consensus/membership/finality.js';
import { isEndorsementOf, isVouchedFor, type Endorsement } from '../../../consensus/membership/endorsement.js';
import type { FileKey } from '../../../consensus/membership/member-file.js';
import { hasKey, inForce, type ListVersions, type MemberKey } from '../../../consensus/membership/version.js';

/** Keeps the latest endorsement by each relevant key, regardless of which list version it endorses. */
export class Endorsements {
  readonly #byKey = new Map<MemberKey, Endorsement & { readonly versionId: string }>();

  of(versionId: string): Endorsement[] {
    return [...this.#byKey.values()].filter((known) => known.versionId === versionId);
  }

  /**
   * Verifies and stores endorsements of a version.
   * @param onCheck called before each signature check.
   */
  accept(versionId: string, endorsements: readonly Endorsement[], onCheck: () => void): void {
    for (const endorsement of endorsements) {
      if (this.#byKey.get(endorsement.key)?.versionId === versionId) continue;
      onCheck();
      if (isEndorsementOf(versionId, endorsement)) this.#byKey.set(endorsement.key, { ...endorsement, versionId });
    }
  }

  /**
   * Reports whether a node that has the versions `own` may adopt the versions `offered`. It may if enough keys that it trusts
   * have endorsed the last version of `offered`.
   */
  vouchFor(offered: ListVersions, own: ListVersions, file: readonly FileKey[], ownKey: MemberKey | undefined): boolean {
    const endorsers = this.of(inForce(offered).id).map(({ key }) => key);
    const { id, members, number } = inForce(own);
    if (offered.length <= own.length || offered[number]?.id !== id) return false;
    if (number === 0) return isVouchedFor(inForce(offered), endorsers, file, ownKey);
    // From version 1 on, the node trusts the members of its current version instead of members.txt, which may be
    // outdated.
    return endorsers.filter((key) => hasKey(members, key)).length >= quorumOf(members.length);
  }
}
