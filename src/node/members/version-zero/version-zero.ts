import { confirmersOf } from '../../../consensus/membership/endorsement.js';
import { votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import type { Clock } from '../../base/common/clock.js';
import type { RecordKeeper } from '../record/record-keeper.js';
import { isPinned, type PinnedList } from '../record/vote-file.js';
import { Migration } from './migration.js';
import { differsByOneMember, digestOf, pinnedListOf } from './pinned-list.js';

/** A node ignores votes until its list is confirmed, so it must `request votes` again after the last confirmation. */
type ResponseOutcome = 'count' | 'ignore' | 'request votes' | 'follow the file';

/** What a node must remember until the member list is in the log. Until then, the members may have different lists. */
export class VersionZero {
  readonly migration: Migration;
  #list: PinnedList;
  /** The keys of members whose nodes have reported the same member list as this node has. */
  readonly #confirmers = new Set<MemberKey>();
  #hasSeenLaterVersion = false;

  constructor(
    clock: Clock,
    private readonly file: { readonly keys: readonly FileKey[] },
    private readonly keeper: Pick<RecordKeeper, 'record'>,
    private readonly ownKey: MemberKey | undefined,
  ) {
    this.migration = new Migration(clock);
    this.#list = pinnedListOf(keeper.record, file.keys) ?? { members: votersIn(file.keys), isReleased: false };
  }

  /** The members that vote. The next save pins them in the vote record. */
  get list(): PinnedList {
    return this.#list;
  }

  get isMigrationWaiting(): boolean {
    return this.#list.isReleased && this.migration.isWaiting;
  }

  /** Whether the vote record does not yet pin the members. Version 0 then changes whenever members.txt does. */
  get isProvisional(): boolean {
    return !isPinned(this.keeper.record);
  }

  /**
   * Whether the node must ignore votes until other members confirm its member list. Confirmation is needed if
   * members.txt has retired keys. Such a file cannot belong to a new network, so a later list may already be in force.
   */
  get needsConfirmation(): boolean {
    const { keys } = this.file;
    if (!this.isProvisional || votersIn(keys).length === keys.length) return false;
    return this.#confirmers.size < confirmersOf(keys, this.ownKey).needed;
  }

  followFile(): void {
    this.#list = { ...this.#list, members: votersIn(this.file.keys) };
    this.#confirmers.clear();
  }

  /**
   * Records that a key in members.txt has endorsed a later version. The network then already has versions of the list,
   * and nodes with new keys must not start a second series among themselves.
   */
  noteLaterVersion(): void {
    this.#hasSeenLaterVersion = true;
  }

  /** Accepts another member's response to a request for votes. `digest` identifies that member's list. */
  acceptResponse(key: MemberKey, digest: string, isChangingList: boolean): ResponseOutcome {
    if (this.isProvisional && this.#hasSeenLaterVersion) return 'ignore';
    const hasSameList = digest === digestOf(this.#list.members);
    if (this.needsConfirmation) {
      if (hasSameList) this.#confirmers.add(key);
      return this.needsConfirmation ? 'ignore' : 'request votes';
    }
    if (!hasSameList && !isChangingList && this.#isOvertakenBy(digest)) return 'follow the file';
    return hasSameList || !this.isProvisional ? 'count' : 'ignore';
  }

  /**
   * Reports whether the responding member already uses the changed list in this node's members.txt, while this node
   * still uses the old list. This happens because a member on minichain 0.2 switches lists when it restarts. If this
   * node kept the old list, the two nodes could lock on different certificates.
   */
  #isOvertakenBy(digest: string): boolean {
    const wished = votersIn(this.file.keys);
    return digest === digestOf(wished) && differsByOneMember(this.#list.members, wished);
  }
}
