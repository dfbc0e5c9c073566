import type { Feature } from './link/features.js';
import type { Peer } from './link/peer.js';
import type { HandlerTable } from './link/session.js';

/** Handles the messages of peer.proto that the core has no use for. */
export interface PeerExtension {
  /** Announced in this node's Hello, in addition to the core's own features. */
  readonly features: readonly Feature[];
  /** Called before the first session opens. */
  start(): void;
  /** Called before the sessions end, so it can still send. */
  stop(): void;
  /** A peer is penalised for a message that has no handler. */
  handlersFor(peer: Peer): HandlerTable;
  connected(peer: Peer): void;
  /** Reports whether to fetch the peer's chain even if it has less work than ours. */
  wantsChainOf(peer: Peer): boolean;
}

/** What the core offers to an extension. */
export interface ExtensionHost {
  readonly peers: () => Iterable<Peer>;
  /** Starts a sync with the peer if its chain is worth fetching. */
  readonly considerSync: (peer: Peer) => void;
}

export const NO_EXTENSION: PeerExtension = {
  features: [],
  start: () => {},
  stop: () => {},
  handlersFor: () => ({}),
  connected: () => {},
  wantsChainOf: () => false,
};
