import type { Links as EncodedLinks } from '../../../../node/core/peers/generated/minichain/v1/members.js';
import { isKeyId, type KeyId } from '../../../../node/core/peers/protocol/node-key.js';
import type { Peer } from '../../../../node/core/peers/peer.js';
import { checkCount } from '../../../../node/core/peers/protocol/wire.js';

/** The highest value of the setting `network.max_peers`. */
const MAX_LINKS = 1_000;

/**
 * Knows which of this node's peers are linked to each other. A node passes what it learns to all its peers, except those
 * that are linked to the node that it learnt it from. Those peers get it from that node, by the same rule.
 */
export class Links {
  readonly #ofPeer = new WeakMap<Peer, ReadonlySet<KeyId>>();

  constructor(private readonly peers: () => Iterable<Peer>) {}

  get own(): EncodedLinks {
    return { nodes: Array.from(this.peers(), ({ key }) => key).slice(0, MAX_LINKS) };
  }

  /** @throws WireError `oversized-message` */
  accept(peer: Peer, { nodes }: EncodedLinks): void {
    checkCount(nodes.length, MAX_LINKS, 'links');
    this.#ofPeer.set(peer, new Set(nodes.filter(isKeyId)));
  }

  /** False until the peer has reported its links. */
  areLinked(peer: Peer, other: Peer): boolean {
    return this.#ofPeer.get(peer)?.has(other.key) === true;
  }

  /** Returns the peers to which a message from `sender` must be relayed. */
  beyond(sender: Peer): Peer[] {
    return [...this.peers()].filter((peer) => peer !== sender && !this.areLinked(peer, sender));
  }
}
