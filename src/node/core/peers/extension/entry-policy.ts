import type { Peer } from '../peer.js';

/** Decides which peers get new entries at once. */
export interface EntryPolicy {
  /** Reports whether the peer can wait for new entries, because another node is about to mine them. */
  canWait(peer: Peer): boolean;
  /** Reports whether the peer acts on entries that wait too long, so that it must learn of those that were held back. */
  watchesDelays(peer: Peer): boolean;
  /** Reports whether a block that this node has awaited for `waitedMs` is probably still on its way. */
  isInTransit(waitedMs: number): boolean;
  /** Returns how many bytes the peer may get beyond the link's credit, because its receipts queue behind blocks. */
  extraCreditBytes(peer: Peer): number;
}

export const TO_ALL_PEERS: EntryPolicy = {
  canWait: () => false,
  watchesDelays: () => false,
  isInTransit: () => false,
  extraCreditBytes: () => 0,
};
