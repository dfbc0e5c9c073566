import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { HostRanges } from '../address-book/host-ranges.js';
import { PeerBook } from '../address-book/peer-book.js';
import { PeerTable } from '../peer-table.js';
import type { Direction, Peer } from '../peer.js';
import type { KeyId } from '../protocol/node-key.js';
import { PeersMetrics } from '../reports/peers.metrics.js';
import {
  OUTBOUND_RANGE_CAP,
  directionCap,
  inboundHostCap,
  inboundRangeCap,
  planEviction,
  reservedSlots,
} from './slot-limits.js';

/** Goodbye reason that a node sends to a newcomer when all its peer slots are taken. */
export const NO_FREE_SLOT = 'no free slot';
const EVICTED = 'evicted: another peer needs the slot, and network.max_peers allows no more';
/** Goodbye reason for a peer that rotation replaces. Programs recognise it in `peer` events, so it must not change. */
export const ROTATED = 'rotated: another address takes its turn';

export interface Newcomer {
  readonly key: KeyId;
  readonly host: string;
  /** The address that we dialled; undefined for an inbound session. */
  readonly dialled: string | undefined;
  /** Whether we dialled it to replace the newest outbound peer. */
  readonly isRotation: boolean;
}

type Plan =
  | { readonly kind: 'admit' }
  | { readonly kind: 'evict'; readonly peer: Peer }
  | { readonly kind: 'refuse'; readonly reason: string };

const ADMIT: Plan = { kind: 'admit' };
const FULL: Plan = { kind: 'refuse', reason: NO_FREE_SLOT };
const evict = (peer: Peer | undefined): Plan | undefined => peer && { kind: 'evict', peer };

/**
 * Decides which nodes get one of the limited peer slots. Sessions are limited per direction, per host and per IP range.
 * Bootstrap nodes and protected peers are exempt from these three limits.
 */
@Injectable()
export class SlotAllocator {
  private readonly maxPeers: number;
  private readonly maxOutbound: number;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly peers: PeerTable,
    private readonly book: PeerBook,
    private readonly ranges: HostRanges,
    private readonly metrics: PeersMetrics,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {
    this.maxPeers = config.network.maxPeers;
    this.maxOutbound = config.network.maxOutbound;
  }

  /** @param isReserved whether the slot is for a bootstrap node or a protected peer. */
  freeSlots(direction: Direction, isReserved: boolean): number {
    const { maxOutbound, maxPeers, peers } = this;
    if (isReserved) return maxPeers - peers.size;
    const free = this.#unreservedSlots(direction);
    return direction === 'inbound' ? free : Math.min(free, maxOutbound - this.#hosts('outbound').length);
  }

  /**
   * Reports whether the host's range has reached its limit of outbound sessions.
   * @param more hosts that are being dialled, which count as sessions.
   */
  isOutboundFull(host: string, more: readonly string[] = []): boolean {
    const owner = this.ranges.ownerOf(host);
    if (owner === undefined) return false;
    const hosts = [...this.#hosts('outbound'), ...more];
    return hosts.filter((other) => this.ranges.ownerOf(other) === owner).length >= OUTBOUND_RANGE_CAP;
  }

  /** Returns why the newcomer would get no slot, or undefined if it would get one. Has no side effects. */
  refusal(newcomer: Newcomer): string | undefined {
    const plan = this.#plan(newcomer);
    return plan.kind === 'refuse' ? plan.reason : undefined;
  }

  /** Like `refusal`, but also evicts the peer whose slot the newcomer gets, if any. */
  acceptNewcomer(newcomer: Newcomer): string | undefined {
    const plan = this.#plan(newcomer);
    if (plan.kind === 'refuse') return plan.reason;
    if (plan.kind === 'admit') return undefined;
    const isInbound = plan.peer.direction === 'inbound';
    plan.peer.session.close(isInbound ? EVICTED : ROTATED);
    if (isInbound) this.metrics.evicted();
    return undefined;
  }

  /** Returns the owners (see `HostRanges.ownerOf`) of the hosts with which we have outbound sessions. */
  outboundOwners(): ReadonlySet<string> {
    return new Set(this.#hosts('outbound').map((host) => this.ranges.ownerOf(host) ?? host));
  }

  #plan({ key, host, dialled, isRotation }: Newcomer): Plan {
    const { book, clock, peers } = this;
    const direction: Direction = dialled === undefined ? 'inbound' : 'outbound';
    const isReserved = book.isReservedKey(key) || (dialled !== undefined && book.isReserved(dialled));
    if (!isReserved) {
      const reason = direction === 'inbound' ? this.#inboundRefusal(host) : this.#outboundRefusal(host);
      if (reason !== undefined) return { kind: 'refuse', reason };
    }
    if (this.freeSlots(direction, isReserved) > 0) return ADMIT;
    if (direction === 'inbound') return evict(planEviction(peers.all, clock.monotonicMs())) ?? FULL;
    if (isReserved) return evict(this.#youngestOutbound()) ?? FULL;
    return isRotation ? (evict(this.#youngestOutbound()) ?? this.#planExtraOutbound(host)) : FULL;
  }

  /**
   * Plans a rotation that can replace no peer, because all outbound peers are bootstrap nodes or protected. A low
   * `max_outbound` would then make an eclipse or a split permanent, so the session may exceed that limit. This adds at
   * most one session to those peers, and later rotations replace it.
   */
  #planExtraOutbound(host: string): Plan {
    const { clock, maxPeers, peers, ranges } = this;
    const hasSlot = this.#unreservedSlots('outbound') > 0;
    // Trusted hosts are no attackers, so a newcomer needs the last slot more.
    if ([host, ...this.#hosts('outbound')].every((one) => ranges.isTrusted(one))) {
      return hasSlot && peers.size + 1 < maxPeers ? ADMIT : FULL;
    }
    if (hasSlot) return ADMIT;
    // An attacker must not stop the rotation by dialling into the slots that `max_outbound` has left free.
    const isBelowCap = this.#hosts('outbound').length < this.#capOf('outbound');
    return isBelowCap ? (evict(planEviction(peers.all, clock.monotonicMs())) ?? FULL) : FULL;
  }

  /** Counts the free slots of a direction that are not withheld, regardless of `max_outbound`. */
  #unreservedSlots(direction: Direction): number {
    const { maxPeers, peers } = this;
    return Math.min(maxPeers - peers.size - this.#withheld(), this.#capOf(direction) - this.#hosts(direction).length);
  }

  #capOf(direction: Direction): number {
    return directionCap(this.maxPeers) - (direction === 'outbound' ? this.#withheld() : 0);
  }

  #outboundRefusal(host: string): string | undefined {
    return this.isOutboundFull(host) ? `enough sessions with ${this.#nameOf(host)}` : undefined;
  }

  #inboundRefusal(host: string): string | undefined {
    const { maxPeers, ranges } = this;
    const owner = ranges.ownerOf(host);
    if (owner === undefined) return undefined;
    const hosts = this.#hosts('inbound');
    if (hosts.filter((other) => other === host).length >= inboundHostCap(maxPeers)) {
      return `enough sessions with ${host}`;
    }
    const ofOwner = hosts.filter((other) => ranges.ownerOf(other) === owner).length;
    return ofOwner >= inboundRangeCap(maxPeers) ? `enough sessions with ${this.#nameOf(host)}` : undefined;
  }

  #nameOf(host: string): string {
    return this.ranges.rangeOf(host) ?? host;
  }

  #hosts(direction: Direction): string[] {
    return this.peers.all.filter((peer) => peer.direction === direction).map(({ session }) => session.remoteHost);
  }

  #withheld(): number {
    const { book, maxPeers, peers } = this;
    return Math.min(
      reservedSlots(maxPeers),
      book.countAbsentReserved((key) => peers.has(key)),
    );
  }

  #youngestOutbound(): Peer | undefined {
    const { book, peers } = this;
    return peers.all
      .filter(
        ({ direction, dialled, key }) =>
          direction === 'outbound' && !book.isReserved(dialled!) && !book.isReservedKey(key),
      )
      .toSorted((a, b) => b.connectedAtMs - a.connectedAtMs)[0];
  }
}
