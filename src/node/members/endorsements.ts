import { quorumOf } from '../../consensus/finality.js';
import { isEndorsementOf, isVouchedFor, type Endorsement } from '../../consensus/membership/endorsement.js';
import type { FileKey } from '../../consensus/membership/member-file.js';
import { hasKey, inForce, type History, type MemberKey } from '../../consensus/membership/version.js';

/** The latest endorsement of each key that this node cares about, whichever version it names. */
export class Endorsements {
  readonly #byKey = new Map<MemberKey, Endorsement & { readonly versionId: string }>();

  of(versionId: string): Endorsement[] {
    return [...this.#byKey.values()].filter((known) => known.versionId === versionId);
  }

  /** @param onCheck called before each signature check. */
  take(versionId: string, endorsements: readonly Endorsement[], onCheck: () => void): void {
    for (const endorsement of endorsements) {
      if (this.#byKey.get(endorsement.key)?.versionId === versionId) continue;
      onCheck();
      if (isEndorsementOf(versionId, endorsement)) this.#byKey.set(endorsement.key, { ...endorsement, versionId });
    }
  }

  /** May a node with the history `own` take `offered` on the word of its endorsers? */
  vouchFor(offered: History, own: History, file: readonly FileKey[], ownKey: MemberKey | undefined): boolean {
    const endorsers = this.of(inForce(offered).id).map(({ key }) => key);
    const { id, members, number } = inForce(own);
    if (offered.length <= own.length || offered[number]?.id !== id) return false;
    if (number === 0) return isVouchedFor(inForce(offered), endorsers, file, ownKey);
    // A node that knows a version trusts that, however old its file is.
    return endorsers.filter((key) => hasKey(members, key)).length >= quorumOf(members.length);
  }
}
