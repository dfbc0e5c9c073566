import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import { CLOCK, RANDOM } from '../../../base/common/injection-keys.js';
import type { Random } from '../../../base/common/random.js';
import { ChainService } from '../../chain/chain.service.js';
import type { KnownAddress } from '../address-book/book-entry.js';
import { HostRanges } from '../address-book/host-ranges.js';
import { PeerBook } from '../address-book/peer-book.js';
import { Seeds } from '../address-book/seeds.js';
import { Scoring } from '../defence/scoring.js';
import { MeetPeer } from '../meet-peer.js';
import { PeerTable } from '../peer-table.js';
import { hostOf } from '../protocol/address.js';
import { DIALER, type Dialer } from '../sessions/channel.js';
import { CutLinks } from './cut-links.js';
import { PendingSessions } from './pending-sessions.js';
import { SlotAllocator } from './slot-allocator.js';

const DIAL_CHECK_MS = 250;
/**
 * Maximum number of concurrent dials, so that a book full of dead addresses does not cause a flood of connection
 * attempts.
 */
const MAX_DIALLING = 8;
/**
 * Additional concurrent dials for bootstrap nodes and protected peers, so that these dials do not have to wait while
 * unresponsive addresses use up MAX_DIALLING.
 */
const MAX_DIALLING_RESERVED = 4;
/**
 * Maximum number of concurrent DNS lookups. libuv runs no more than this, and each takes 10 s or longer if no DNS
 * server responds.
 */
const MAX_LOOKUPS = 2;
/**
 * Maximum number of concurrent DNS lookups for names learnt from peers. It is below MAX_LOOKUPS, which leaves capacity
 * for the names of bootstrap nodes.
 */
const MAX_LEARNT_LOOKUPS = 1;
/**
 * While all outbound slots are in use, the node tries at this interval to replace one outbound peer with a new one. If
 * a group of nodes have filled all their slots with each other, the interval also bounds how long they stay cut off
 * from the rest of the network. Bitcoin Core uses 5 minutes.
 */
const ROTATE_MS = 2 * 60_000;

/** Dials addresses from the peer book while outbound slots are free. */
@Injectable()
export class Dialling {
  /** Addresses being dialled, until their session opens or fails. */
  readonly #addresses = new Set<string>();
  /** Names being resolved before they are dialled. */
  readonly #lookedUp = new Set<string>();
  #timers: readonly Timer[] = [];
  #stopped = false;

  constructor(
    private readonly chain: ChainService,
    private readonly meeting: MeetPeer,
    private readonly pending: PendingSessions,
    private readonly book: PeerBook,
    private readonly seeds: Seeds,
    private readonly scoring: Scoring,
    private readonly cutLinks: CutLinks,
    private readonly peers: PeerTable,
    private readonly slots: SlotAllocator,
    private readonly ranges: HostRanges,
    @Inject(DIALER) private readonly dialer: Dialer,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
  ) {}

  start(): void {
    const { clock } = this;
    this.dialDue();
    this.#timers = [every(clock, DIAL_CHECK_MS, () => this.dialDue()), every(clock, ROTATE_MS, () => this.#rotate())];
  }

  stop(): void {
    this.#stopped = true;
    this.seeds.stop();
    for (const timer of this.#timers) timer.cancel();
  }

  /** Dials all eligible addresses immediately, or only those of the named node, ignoring their back-off. */
  redial(name?: string): void {
    this.book.resetBackoff(name);
    this.dialDue();
  }

  dialDue(): void {
    // A Hello names the tip, so the node must have chosen one.
    if (this.#stopped || this.chain.branches.isChoosing) return;
    const { book, seeds, scoring } = this;
    const [limit, reservedLimit] = [this.#dialLimit(false), this.#dialLimit(true)];
    const room = limit - this.#addresses.size;
    const isUnwanted = (entry: KnownAddress): boolean => this.#isUnwanted(entry);
    // The usual state of a connected node. It is polled often, so it must not cost a pass over the whole book.
    if (room <= 0 && !book.hasReservedDue(isUnwanted)) return;
    for (const { address, key } of book.due(isUnwanted, room)) {
      if (this.#addresses.size >= (book.isReserved(address) ? reservedLimit : limit)) return;
      if (scoring.isBanned(key, hostOf(address)) || this.#isRangeFull(address)) continue;
      if (!seeds.mustLookUp(address)) {
        book.dialling(address);
        this.#dial(address);
      } else if (this.#lookedUp.size < (seeds.has(address) ? MAX_LOOKUPS : MAX_LEARNT_LOOKUPS))
        void this.#dialName(address);
    }
  }

  #dialLimit(isReserved: boolean): number {
    const { book, slots } = this;
    const free = slots.freeSlots('outbound', isReserved);
    // Allow one dial of a bootstrap node or protected peer even if no slot is free. If the dial succeeds, another peer
    // is evicted to make room.
    if (isReserved) return Math.min(MAX_DIALLING + MAX_DIALLING_RESERVED, Math.max(free, 1));
    // Bootstrap nodes are retried for ever, so the dials of a few silent ones must not use up a low `max_outbound`.
    const failing = [...this.#addresses].filter(
      (address) => book.isReserved(address) && book.at(address)?.problem !== undefined,
    );
    return Math.min(MAX_DIALLING, free + failing.length);
  }

  #isUnwanted({ address, key, nodeId }: KnownAddress): boolean {
    const { peers, cutLinks } = this;
    if (this.#addresses.has(address) || this.#lookedUp.has(address)) return true;
    return (key !== undefined && peers.has(key)) || cutLinks.has(nodeId, key);
  }

  #isRangeFull(address: string): boolean {
    const { book, slots } = this;
    return !book.isReserved(address) && slots.isOutboundFull(hostOf(address), [...this.#addresses].map(hostOf));
  }

  /**
   * Keeps an attacker from holding all outbound slots permanently. Dials a learnt address in a range with which we have
   * no session. If a node responds, it replaces the newest outbound peer that is not reserved.
   */
  #rotate(): void {
    const { book, pending, random, ranges, scoring, slots } = this;
    if (pending.hasRotation() || slots.freeSlots('outbound', false) > 0) return;
    const present = slots.outboundOwners();
    const candidates = book.due((entry) => {
      const host = hostOf(entry.address);
      if (book.isReserved(entry.address) || this.#isUnwanted(entry) || scoring.isBanned(entry.key, host)) return true;
      const owner = ranges.ownerOf(host);
      return owner !== undefined && present.has(owner);
    });
    const chosen = candidates[Math.floor(random.next() * candidates.length)];
    if (chosen === undefined) return;
    book.dialling(chosen.address);
    this.#dial(chosen.address);
    pending.markRotation(chosen.address);
  }

  #dial(address: string): void {
    this.#addresses.add(address);
    this.meeting.meet(this.dialer.dial(address), address, () => this.#addresses.delete(address));
  }

  /**
   * Resolves a name, then dials it. The lookup occupies no slot, so unresolvable names cannot block working addresses.
   */
  async #dialName(address: string): Promise<void> {
    const { book, seeds } = this;
    this.#lookedUp.add(address);
    book.dialling(address);
    const isToBeDialled = await seeds.lookUp(address);
    this.#lookedUp.delete(address);
    if (isToBeDialled && !this.#stopped) this.#dial(address);
  }
}
