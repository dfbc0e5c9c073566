// The nodes that this node is connected to. Whatever is sent "to all peers" goes to these.
import { Injectable } from '@nestjs/common';
import type { Peer } from './peer.js';
import { isKeyId, type KeyId } from './protocol/node-key.js';

/** The peers with an open session, one per key, in order of connection. */
@Injectable()
export class PeerTable {
  readonly #peers = new Map<KeyId, Peer>();

  get size(): number {
    return this.#peers.size;
  }

  /** A copy of the list, so that sessions may end while the caller iterates. */
  get all(): readonly Peer[] {
    return [...this.#peers.values()];
  }

  get(key: KeyId): Peer | undefined {
    return this.#peers.get(key);
  }

  has(key: KeyId): boolean {
    return this.#peers.has(key);
  }

  /** Returns the peers with this key or, if `name` is not a key, with this node id. */
  named(name: string): readonly Peer[] {
    return isKeyId(name) ? [this.#peers.get(name) ?? []].flat() : this.all.filter(({ nodeId }) => nodeId === name);
  }

  add(peer: Peer): void {
    this.#peers.set(peer.key, peer);
  }

  remove(peer: Peer): void {
    if (this.#peers.get(peer.key) === peer) this.#peers.delete(peer.key);
  }
}
