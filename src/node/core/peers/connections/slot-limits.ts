import type { Direction } from '../peer.js';

/** A new peer cannot be evicted for this long, which gives it time to deliver something useful. */
const TRIAL_MS = 5 * 60_000;
/** How long delivering a new block or entry exempts a peer from eviction. */
const USEFUL_MS = 10 * 60_000;

/**
 * Returns the maximum number of sessions in one direction. A quarter of the slots is reserved for each direction, so
 * that inbound peers cannot displace the nodes that we choose, and outbound peers cannot shut out newcomers. Fewer than
 * four slots are not divided.
 */
export function directionCap(maxPeers: number): number {
  return maxPeers - Math.floor(maxPeers / 4);
}

/**
 * Returns the number of slots reserved for bootstrap nodes and protected peers, so that an attacker who fills the other
 * slots cannot keep them out. An eighth of the slots is reserved, and at least one. A node with fewer than four slots
 * reserves none.
 */
export function reservedSlots(maxPeers: number): number {
  return maxPeers < 4 ? 0 : Math.max(1, Math.floor(maxPeers / 8));
}

/** Returns the maximum number of inbound sessions from one untrusted host. Several nodes may be behind one router. */
export function inboundHostCap(maxPeers: number): number {
  return Math.max(2, Math.floor(directionCap(maxPeers) / 8));
}

/** Returns the maximum number of inbound sessions from one untrusted range. */
export function inboundRangeCap(maxPeers: number): number {
  return Math.max(4, Math.floor(directionCap(maxPeers) / 4));
}

/** Maximum number of outbound sessions to one untrusted range, or to one name. */
export const OUTBOUND_RANGE_CAP = 2;

/** The properties of a peer that decide whether it is evicted. */
export interface SlotHolder {
  readonly direction: Direction;
  readonly connectedAtMs: number;
  readonly latencyMs: number | undefined;
  /** When the peer last delivered a block or entry that was new to us. */
  readonly usefulAtMs: number | undefined;
  readonly session: { readonly remoteHost: string };
}

/**
 * Selects the peer to evict for a newcomer: an inbound peer that has been connected for a while and delivered nothing
 * new. In a simplified version of Bitcoin Core's rule, peers with qualities that an attacker cannot easily imitate are
 * exempt: those that recently delivered something, then the quarter with the lowest latency, then the longest-connected
 * half of the rest. Among the remaining peers, the host with the most sessions loses its newest one.
 * @returns undefined if no peer is clearly worse than the untested newcomer, in which case the newcomer is rejected.
 */
export function planEviction<T extends SlotHolder>(peers: Iterable<T>, nowMs: number): T | undefined {
  const inbound = [...peers].filter(({ direction }) => direction === 'inbound');
  const idle = inbound.filter(({ usefulAtMs }) => nowMs - (usefulAtMs ?? -Infinity) > USEFUL_MS);
  idle.sort((a, b) => (a.latencyMs ?? Infinity) - (b.latencyMs ?? Infinity));
  const distant = idle.slice(Math.floor(inbound.length / 4));
  distant.sort((a, b) => a.connectedAtMs - b.connectedAtMs);
  const candidates = distant
    .slice(Math.ceil(distant.length / 2))
    .filter(({ connectedAtMs }) => nowMs - connectedAtMs >= TRIAL_MS);
  const sessionsOf = (host: string): number => inbound.filter(({ session }) => session.remoteHost === host).length;
  return candidates
    .map((peer) => ({ peer, sessions: sessionsOf(peer.session.remoteHost) }))
    .sort((a, b) => b.sessions - a.sessions || b.peer.connectedAtMs - a.peer.connectedAtMs)[0]?.peer;
}
