import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import type { Peer } from '../peer.js';

/** Decides which valid blocks of its peers a node fetches, stores and relays. Declining a block never penalises a peer. */
export interface BlockPolicy {
  /** Returns the condition under which the peer's chain is worth a sync. */
  syncWith(peer: Peer): 'never' | 'if not behind' | 'whatever its work';
  /**
   * Returns how many blocks to fetch from the start of a branch of valid headers.
   * @param isWhole whether the branch reaches the peer's tip.
   */
  wantedLength(branch: readonly BlockNode[], isWhole: boolean): number;
  /** Reports whether to process a block that arrived outside a sync. Its header is valid. */
  admits(peer: Peer, hash: Hash, header: BlockHeader): boolean;
  /** Called before an admitted block is stored, or kept as an orphan. */
  charge(peer: Peer, hash: Hash, bytes: number): void;
  /** Reports whether `to` gets blocks from `sender` directly, so that they need not be relayed. */
  isServedBy(to: Peer, sender: Peer): boolean;
}

export const ALL_BLOCKS: BlockPolicy = {
  syncWith: () => 'if not behind',
  wantedLength: (branch) => branch.length,
  admits: () => true,
  charge: () => {},
  isServedBy: () => false,
};
