import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { clientOf } from '../../../base/config/client-address.js';
import type { Peer } from '../peer.js';

/** When more hosts make unbacked claims, the one whose last claim is oldest is forgotten. */
export const MAX_HOSTS = 10_000;
/** A host is forgotten this long after its last unbacked claim. */
export const FORGET_MS = 60 * 60 * 1000;

/**
 * Counts the claims of work that no headers backed: the peer withdrew its claim, left, stayed silent or showed too
 * little. The count belongs to the host, because a peer can reconnect with a new key. Honest nodes may share that host,
 * or withdraw a claim when they change to a lighter branch. So the count decides only whether a claim is believed before
 * its headers arrive. It never costs points, and never delays a request.
 */
export class UnbackedClaims {
  readonly #hosts = new BoundedMap<string, { readonly count: number; readonly lastMs: number }>(MAX_HOSTS);
  /** Peers that backed their last claim. They clear only themselves, or a liar would profit from an honest neighbour. */
  readonly #cleared = new WeakSet<Peer>();

  constructor(private readonly clock: Clock) {}

  countAgainst(peer: Peer): number {
    return this.#cleared.has(peer) ? 0 : this.#countOf(hostKeyOf(peer));
  }

  add(peer: Peer): void {
    const host = hostKeyOf(peer);
    this.#cleared.delete(peer);
    this.#hosts.set(host, { count: this.#countOf(host) + 1, lastMs: this.clock.monotonicMs() });
  }

  clear(peer: Peer): void {
    this.#cleared.add(peer);
  }

  #countOf(host: string): number {
    const known = this.#hosts.get(host);
    return known !== undefined && this.clock.monotonicMs() - known.lastMs < FORGET_MS ? known.count : 0;
  }
}

function hostKeyOf({ session }: Peer): string {
  return clientOf(session.remoteHost) ?? 'localhost';
}
