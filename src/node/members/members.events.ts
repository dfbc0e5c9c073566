import type { BlockNode } from '../../consensus/block-tree.js';
import type { Version } from '../../consensus/membership/version.js';
import type { MiningClaim, SignedVote } from '../../consensus/vote.js';
import type { EventHub } from '../common/event-hub.js';

export interface MembersEventMap {
  /** This node's member has cast these votes, and they are on disk. */
  readonly votes: readonly SignedVote[];
  /** The tip has not become final in time, or it is time for the periodic roll call. */
  readonly overdue: undefined;
  /** This block and all its ancestors are now final. */
  readonly final: BlockNode;
  /** This node's member may vote and sign again. */
  readonly recovered: undefined;
  /** This version has taken effect, or the node needs to request its peers' votes again for another reason. */
  readonly version: Version;
  /** This node's member has signed a new claim to be the mining member. */
  readonly claim: MiningClaim;
  /** The member with this name is now the mining member. */
  readonly miner: string;
  /** The text of a new alarm. */
  readonly alarm: string;
}

export type MembersEvents = EventHub<MembersEventMap>;
