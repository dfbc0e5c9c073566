import { Injectable } from '@nestjs/common';
import type { Hash } from '../../../../consensus/codec.js';
import type { BlockQuery } from '../block-transfer/request-blocks.js';
import type { Peer } from '../peer.js';
import type { Feature } from '../protocol/features.js';
import type { HandlerTable } from '../sessions/session.js';
import { ALL_BLOCKS, type BlockPolicy } from './block-policy.js';
import { TO_ALL_PEERS, type EntryPolicy } from './entry-policy.js';

/** Handles the messages of members.proto, which the core has no use for. */
export interface PeerExtension {
  /** Announced in this node's Hello, in addition to the core's own features. */
  readonly features: readonly Feature[];
  readonly blocks: BlockPolicy;
  readonly entries: EntryPolicy;
  /** Called before the first session opens. */
  start(): void;
  /** Called before the sessions end, so it can still send. */
  stop(): void;
  /** A peer is penalised for a message that has no handler. */
  handlersFor(peer: Peer): HandlerTable;
  connected(peer: Peer): void;
  disconnected(): void;
}

/** What the core offers to an extension. */
export interface ExtensionHost {
  readonly peers: () => Iterable<Peer>;
  /** Starts a sync with the peer if its chain is worth fetching. */
  readonly considerSync: (peer: Peer) => void;
  /** Ends the running syncs, so that a changed BlockPolicy applies to the rest of their blocks. */
  readonly interruptSyncs: () => void;
  /** Reports whether a block has arrived, and is about to be stored or rejected. */
  readonly isVerifying: (hash: Hash) => boolean;
  /** Reports whether a large message from the peer is arriving, or one of its blocks is being rebuilt or verified. */
  readonly isDelivering: (peer: Peer) => boolean;
  /** Fetches a few blocks without a sync, and treats them like announced blocks. Never rejects. */
  readonly fetchBlocks: (peer: Peer, query: BlockQuery) => Promise<void>;
}

export const NO_EXTENSION: PeerExtension = {
  features: [],
  blocks: ALL_BLOCKS,
  entries: TO_ALL_PEERS,
  start: () => {},
  stop: () => {},
  handlersFor: () => ({}),
  connected: () => {},
  disconnected: () => {},
};

/** Holds the extension that is in force. Read `current` at each use, because it is set after the providers exist. */
@Injectable()
export class ExtensionSlot {
  current = NO_EXTENSION;

  /** Reports whether both the extension and the peer have the feature. */
  isShared(feature: Feature, peer: Peer): boolean {
    return peer.supports(feature) && this.current.features.includes(feature);
  }
}
