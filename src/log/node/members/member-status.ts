import type { BlockNode } from '../../../consensus/block-tree.js';
import type { EventSource } from '../../../node/base/common/event-hub.js';
import type { ListSummary, LogHealth, MemberView, ProposerRuleView, VersionView } from './members-schemas.js';
import type { MembersEventMap } from './members.events.js';

/**
 * What code outside this folder may know about the members. It is a class so that Nest can inject it. In a network
 * without members, the optional values are undefined and the lists are empty.
 */
export abstract class MemberStatus {
  abstract readonly events: EventSource<MembersEventMap>;
  abstract readonly finalBlock: BlockNode | undefined;
  /** The voting round that this node has reached in the list version in force. */
  abstract readonly round: number | undefined;
  abstract readonly memberNames: readonly string[];
  /** One sentence that says whether the tip is final, and which members are missing. */
  abstract readonly summary: string | undefined;
  /** Whether the tip is not final, and the summary names a cause. */
  abstract readonly isTipHeldUp: boolean;
  abstract readonly health: LogHealth | undefined;
  abstract readonly versions: readonly VersionView[];
  abstract readonly listSummary: ListSummary | undefined;
  abstract readonly proposerRule: ProposerRuleView | undefined;
  /** All alarms, obstacles and problems with the list, for health checks. */
  abstract readonly warnings: readonly string[];
  /** Whether two final blocks contradict each other. */
  abstract readonly isSplit: boolean;
  /** Whether this node lacks a final block, and not just for the moment that the block takes to arrive. */
  abstract readonly isBehind: boolean;

  abstract members(): MemberView[];

  /** Reports whether a key is in the member file, or in any version of the list. */
  abstract hasListed(publicKey: Uint8Array): boolean;

  /** @throws HttpProblem 409 `log-split`, because this node may be on the losing branch. */
  abstract checkNotSplit(): void;
}
