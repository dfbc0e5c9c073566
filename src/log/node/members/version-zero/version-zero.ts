import { confirmersOf } from '../../../consensus/membership/endorsement.js';
import { votersIn, type FileKey } from '../../../consensus/membership/member-file.js';
import type { MemberKey } from '../../../consensus/membership/version.js';
import type { RecordKeeper } from '../record/record-keeper.js';
import { isPinned, type PinnedList } from '../record/vote-file.js';
import { digestOf, pinnedListOf } from './pinned-list.js';

/** A node ignores votes until its list is confirmed, so it must `request votes` again after the last confirmation. */
type ResponseOutcome = 'count' | 'ignore' | 'request votes';

/** What a node must remember until the member list is in the log. Until then, the members may have different lists. */
export class VersionZero {
  #list: PinnedList;
  /** The keys of members whose nodes have reported the same member list as this node has. */
  readonly #confirmers = new Set<MemberKey>();
  #hasSeenLaterVersion = false;

  constructor(
    private readonly file: { readonly keys: readonly FileKey[] },
    private readonly keeper: Pick<RecordKeeper, 'record'>,
    private readonly ownKey: MemberKey | undefined,
  ) {
    this.#list = pinnedListOf(keeper.record, file.keys) ?? { members: votersIn(file.keys), isReleased: false };
  }

  /** The members that vote. The next save pins them in the vote record. */
  get list(): PinnedList {
    return this.#list;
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
  acceptResponse(key: MemberKey, digest: string): ResponseOutcome {
    if (this.isProvisional && this.#hasSeenLaterVersion) return 'ignore';
    const hasSameList = digest === digestOf(this.#list.members);
    if (this.needsConfirmation) {
      if (hasSameList) this.#confirmers.add(key);
      return this.needsConfirmation ? 'ignore' : 'request votes';
    }
    return hasSameList || !this.isProvisional ? 'count' : 'ignore';
  }
}
