import type { BlockNode } from '../../consensus/block-tree.js';
import type { Version } from '../../consensus/membership/version.js';
import type { MiningClaim, SignedVote } from '../../consensus/vote.js';
import type { EventHub } from '../common/event-hub.js';

export interface MembersEventMap {
  /** New votes of this node's member. They are on disk. */
  readonly votes: readonly SignedVote[];
  /** The tip has not become final in time, or it is time for the periodic roll call. */
  readonly overdue: undefined;
  /** This block and all its ancestors are now final. */
  readonly final: BlockNode;
  /** This node's member may vote and sign again. */
  readonly recovered: undefined;
  /** This version is in force now, or the node has another reason to request the votes of its peers again. */
  readonly version: Version;
  /** A new claim of this node's member to mine everybody's entries. */
  readonly claim: MiningClaim;
  /** The member with this name mines from now on. */
  readonly miner: string;
  /** The text of a new alarm. */
  readonly alarm: string;
}

export type MembersEvents = EventHub<MembersEventMap>;
