import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG, RANDOM } from '../../../base/common/injection-keys.js';
import { between, shuffled, type Random } from '../../../base/common/random.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import type { PeerIdentity } from '../peer.js';
import { hostOf } from '../protocol/address.js';
import type { RefusalKind } from '../protocol/farewell.js';
import type { KeyId } from '../protocol/node-key.js';
import { LIMITS } from '../protocol/wire.js';
import { SeenCache } from '../sessions/seen-cache.js';
import { isNamed, retryLimitMs, type Entry, type KnownAddress } from './book-entry.js';
import { planEvictions } from './book-limits.js';
import { HostRanges } from './host-ranges.js';
import { PeerStore } from './peer.store.js';

const MAX_OWN = 100;
const MAX_TEMPORARY = 100;
const MAX_PROTECTED_PEERS = 2;
/**
 * Maximum number of addresses kept per node at which we have reached it. The same limit applies separately to
 * unverified addresses that the node advertises for itself.
 */
const MAX_PER_NODE = 4;
/** Delay, with jitter, before the address that a connected node advertises is verified by dialling it. */
const CHECK_CLAIM_MS = 10_000;
/** How long a node that had no slot for us is assumed to stay full. */
const FULL_MS = 60_000;
const FIRST_RETRY_MS = 250;
/** A learnt address is forgotten after this many consecutive failed dials. */
const MAX_FAILURES = 10;
/**
 * An address is kept for at least this long after it was last reached, so that the halves of a partitioned network can
 * reconnect.
 */
const MAX_SILENCE_MS = 7 * 24 * 60 * 60 * 1000;

/**
 * The addresses that a node may dial, and when each is due. Bootstrap addresses are retried indefinitely, and learnt
 * addresses until ten consecutive dials have failed. Retries use exponential back-off with jitter, so that nodes that
 * were disconnected together do not all redial at the same time. Reached addresses are stored on disk, so that a
 * restarted node can find the network without its bootstrap nodes.
 */
@Injectable()
export class PeerBook {
  readonly #entries = new Map<string, Entry>();
  /** The bootstrap addresses, and those that their names resolve to. Each has an entry. */
  readonly #bootstrap = new Set<string>();
  readonly #own = new SeenCache(MAX_OWN);
  /** Addresses that are never stored. */
  readonly #temporary = new SeenCache(MAX_TEMPORARY);
  /**
   * Protected peers from the previous run that have not been dialled yet. The first dial of each takes priority over
   * all other addresses.
   */
  readonly #undialledProtected: Set<string>;
  #protectedPeers: readonly string[];
  /** While set, the only addresses that are dialled. */
  #only: ReadonlySet<string> | undefined;

  constructor(
    private readonly store: PeerStore,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    private readonly ranges: HostRanges,
    @Inject(NODE_CONFIG) config: NodeConfig,
  ) {
    for (const { address, key, nodeId, lastSeenMs } of store.loadAddresses()) {
      const entry = this.#add(address, 'learnt');
      Object.assign(entry, { key: key ?? undefined, nodeId: nodeId ?? undefined });
      if (lastSeenMs !== null) Object.assign(entry, this.#seenTimesOf(lastSeenMs));
    }
    for (const address of config.network.bootstrapNodes) {
      const entry = this.#entries.get(address);
      if (entry === undefined) this.#add(address, 'bootstrap');
      else entry.source = 'bootstrap';
      this.#bootstrap.add(address);
    }
    this.#protectedPeers = store.loadProtectedPeers();
    this.#undialledProtected = new Set(this.#protectedPeers.filter((address) => this.#entries.has(address)));
  }

  get known(): readonly KnownAddress[] {
    return [...this.#entries.values()].filter(({ leadsElsewhere }) => !leadsElsewhere);
  }

  /**
   * Returns the entry for an address. Returns undefined for our own address, and for a name that resolves to several
   * nodes or to this node.
   */
  at(address: string): KnownAddress | undefined {
    const entry = this.#entries.get(address);
    return entry?.leadsElsewhere === true ? undefined : entry;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Returns the keys last seen at the addresses of the node with this name (a node id or a key). */
  keysOf(name: string): readonly KeyId[] {
    return [...this.#entries.values()].flatMap((entry) => (isNamed(entry, name) ? (entry.key ?? []) : []));
  }

  /**
   * Reports whether the address belongs to a bootstrap node or a protected peer. Slots are reserved for these nodes.
   * After `dialOnly`, its addresses take their place.
   */
  isReserved(address: string): boolean {
    if (this.#only !== undefined) return this.#only.has(address);
    return this.#bootstrap.has(address) || this.#protectedPeers.includes(address);
  }

  /** Reports whether `due` would return a reserved address. Unlike `due`, it does not read the whole book. */
  hasReservedDue(isUnwanted: (entry: KnownAddress) => boolean): boolean {
    const now = this.clock.monotonicMs();
    return this.#reservedEntries().some((entry) => entry.nextDialMs <= now && !isUnwanted(entry));
  }

  /** Reports whether this key was the last one seen at the address of a bootstrap node or a protected peer. */
  isReservedKey(key: KeyId): boolean {
    return this.#reservedNodes().some((entry) => entry.key === key);
  }

  /**
   * Counts the bootstrap nodes and protected peers that are not connected and have not recently reported being full.
   */
  countAbsentReserved(isConnected: (key: KeyId) => boolean): number {
    const fullAfterMs = this.clock.monotonicMs() - FULL_MS;
    const nodes = this.#reservedNodes().filter(
      ({ key, fullAtMs = -Infinity }) => fullAtMs < fullAfterMs && (key === undefined || !isConnected(key)),
    );
    return new Set(nodes.map(({ key, address }) => key ?? address)).size;
  }

  /**
   * Adds an address received from a peer.
   * @param senderHost the remote host of the peer's session.
   * @param senderId the peer's node id, if it has completed the handshake.
   * @returns false if the address is already known, is our own, or would exceed a limit (overall, per host, per range
   * or per sender).
   */
  learn(address: string, senderHost: string, senderId?: string): boolean {
    if (!this.#isNew(address)) return false;
    const senderRange = this.ranges.ownerOf(senderHost);
    if (!this.#ensureCapacity(hostOf(address), senderRange)) return false;
    Object.assign(this.#add(address, 'learnt'), { senderRange, learntFrom: senderId });
    return true;
  }

  /** Adds an address that a bootstrap name resolves to. Only the overall limit applies. Returns the same as `learn`. */
  learnSeed(address: string): boolean {
    const isAdded = this.#isNew(address) && this.#ensureCapacity(undefined, undefined);
    const entry = isAdded ? this.#add(address, 'learnt') : this.#entries.get(address);
    if (entry === undefined) return false;
    entry.isSeed = true;
    this.#bootstrap.add(address);
    return isAdded;
  }

  /**
   * Records the address that a connected node advertises for itself. Until a dial verifies the address, it is dialled
   * after all others. The same limits apply as to any other address from that node.
   */
  claimed(address: string, key: KeyId, senderHost: string, senderId?: string): void {
    const isNew = this.learn(address, senderHost, senderId);
    const entry = this.#entries.get(address);
    if (entry?.source !== 'learnt' || entry.lastSeenMs !== undefined) return;
    entry.claimedBy = key;
    // Delay the dial only if the address is new, so that a peer cannot postpone the dial by advertising the address
    // repeatedly.
    if (isNew) entry.nextDialMs += CHECK_CLAIM_MS * between(this.random, 0.5, 1.5);
    this.#forgetFormer(key);
  }

  /**
   * Returns the addresses that are due for a dial, one per known node, skipping those for which `isUnwanted` is true.
   * The order is: protected peers (after a restart), bootstrap addresses, previously reached addresses, other learnt
   * addresses, and finally addresses that a connected node advertises. Within each group, the longest overdue comes
   * first.
   * @param room how many addresses the caller can dial. If that forces a choice, the order within each group is random
   * instead, so that nodes which have learnt the same addresses do not all choose the same peers.
   */
  due(isUnwanted: (entry: KnownAddress) => boolean, room = Infinity): KnownAddress[] {
    const now = this.clock.monotonicMs();
    const chosenNodes = new Set<KeyId>();
    const allowed = [...this.#entries.values()].filter(({ address }) => this.#only?.has(address) ?? true);
    const due = allowed.filter((entry) => entry.nextDialMs <= now && !isUnwanted(entry));
    const isChoice = room > 0 && room < due.length;
    return (isChoice ? shuffled(this.random, due) : due.sort((a, b) => a.nextDialMs - b.nextDialMs))
      .sort((a, b) => this.#rank(a) - this.#rank(b))
      .filter(({ key }) => {
        if (key === undefined) return true;
        const isFirst = !chosenNodes.has(key);
        chosenNodes.add(key);
        return isFirst;
      });
  }

  get isRestricted(): boolean {
    return this.#only !== undefined;
  }

  /**
   * Makes these addresses the only ones that are dialled, like Bitcoin Core's `-connect`, or lifts that restriction.
   * Until then they are never forgotten. They do not become protected peers, because this node has not chosen them.
   */
  dialOnly(addresses: readonly string[] | undefined): void {
    this.#only = addresses && new Set(addresses);
    for (const address of addresses ?? []) if (!this.#entries.has(address)) this.#add(address, 'learnt');
    this.resetBackoff();
  }

  /** Records that a dial has started, and schedules the next one according to the address's back-off. */
  dialling(address: string): void {
    const entry = this.#entries.get(address);
    this.#undialledProtected.delete(address);
    if (entry === undefined) return;
    const now = this.clock.monotonicMs();
    const backoffMs = Math.min(retryLimitMs(entry), FIRST_RETRY_MS * 2 ** entry.failures);
    entry.nextDialMs = now + backoffMs * between(this.random, 0.5, 1.5);
    entry.failures += 1;
    const isSilent = now - (entry.answeredAtMs ?? -Infinity) > MAX_SILENCE_MS;
    if (entry.source === 'learnt' && entry.failures > MAX_FAILURES && isSilent) this.#forget(address);
  }

  noteFull(address: string): void {
    const entry = this.#entries.get(address);
    if (entry !== undefined) entry.fullAtMs = this.clock.monotonicMs();
  }

  noteProblem(address: string, problem: string, problemKind?: RefusalKind): void {
    const entry = this.#entries.get(address);
    if (entry !== undefined) Object.assign(entry, { problem, problemKind });
  }

  /** Forgets why dials to this node have failed. */
  forgetProblems(key: KeyId): void {
    for (const entry of this.#entries.values()) {
      if (entry.key === key) Object.assign(entry, { problem: undefined, problemKind: undefined });
    }
  }

  /** Records that we dialled this address and the node there proved its key. */
  reached(address: string, { key, nodeId }: Pick<PeerIdentity, 'key' | 'nodeId'>): void {
    const entry = this.#entries.get(address) ?? this.#add(address, 'learnt');
    const lastSeenMs = this.clock.nowMs();
    const cleared = { claimedBy: undefined, leadsElsewhere: false, problem: undefined, problemKind: undefined };
    Object.assign(entry, this.#seenTimesOf(lastSeenMs), { key, nodeId, ...cleared });
    if (!this.#temporary.has(address))
      this.store.saveAddress({ address, source: entry.source, nodeId, key, lastSeenMs });
    this.#forgetFormer(key);
  }

  /**
   * Records that a long-lived session with this node has ended. Its addresses become due after a short random delay.
   */
  lost(key: KeyId): void {
    const now = this.clock.monotonicMs();
    for (const entry of this.#entries.values()) {
      if (entry.claimedBy === key) entry.claimedBy = undefined;
      if (entry.key !== key) continue;
      entry.failures = 0;
      entry.nextDialMs = now + FIRST_RETRY_MS * between(this.random, 0.2, 1);
      if (entry.lastSeenMs !== undefined) Object.assign(entry, this.#seenTimesOf(this.clock.nowMs()));
    }
  }

  /**
   * Clears the back-off of the node with this name (a node id or a key), or of all nodes, so that their addresses are
   * due immediately.
   */
  resetBackoff(name?: string): void {
    for (const entry of this.#entries.values()) {
      if (name === undefined || isNamed(entry, name))
        Object.assign(entry, { failures: 0, nextDialMs: this.clock.monotonicMs() });
    }
  }

  /**
   * Stores the first two addresses in `dialled` (our outbound peers, longest connected first) as protected peers for
   * the next start. As long as one of them is honest, an attacker who fills our address book cannot isolate us through
   * a restart. If there are fewer than two, earlier protected peers are kept.
   */
  protectPeers(dialled: readonly string[]): void {
    if (this.isRestricted) return;
    const addresses = [...new Set([...dialled, ...this.#protectedPeers])].slice(0, MAX_PROTECTED_PEERS);
    if (addresses.join() === this.#protectedPeers.join()) return;
    this.#protectedPeers = addresses;
    this.#saveProtectedPeers();
  }

  /**
   * Records that a bootstrap name resolves to several nodes, or to this node. The name is still looked up when it is
   * due.
   */
  leadsElsewhere(address: string): void {
    const entry = this.#entries.get(address);
    if (entry === undefined || entry.leadsElsewhere) return;
    const cleared = { key: undefined, nodeId: undefined, lastSeenMs: undefined, answeredAtMs: undefined };
    Object.assign(entry, cleared, { leadsElsewhere: true });
    this.store.deleteAddress(address);
  }

  /** Keeps an address off the disk for the rest of this run. Until then, it is used like any other. */
  forgetAtRestart(address: string): void {
    this.#temporary.add(address);
    this.store.deleteAddress(address);
    this.#saveProtectedPeers();
  }

  /** Records that the address is our own, so that it is never dialled again. */
  noteOwn(address: string): void {
    this.#own.add(address);
    this.#forget(address);
  }

  /**
   * Keeps only the MAX_PER_NODE most recent reached addresses of a node, and as many advertised ones. Otherwise a node
   * whose address keeps changing, such as a container that gets a new IP at each restart, would fill the book.
   */
  #forgetFormer(key: KeyId): void {
    const learnt = [...this.#entries.values()]
      .filter(({ source, isSeed }) => source === 'learnt' && !isSeed)
      .toReversed();
    const reached = learnt.filter((entry) => entry.key === key);
    reached.sort((a, b) => b.answeredAtMs! - a.answeredAtMs!);
    const claimed = learnt.filter((entry) => entry.claimedBy === key);
    for (const { address } of [...reached.slice(MAX_PER_NODE), ...claimed.slice(MAX_PER_NODE)]) {
      if (!this.#protectedPeers.includes(address)) this.#forget(address);
    }
  }

  #saveProtectedPeers(): void {
    this.store.saveProtectedPeers(this.#protectedPeers.filter((address) => !this.#temporary.has(address)));
  }

  #reservedEntries(): Entry[] {
    const addresses = this.#only ?? new Set([...this.#bootstrap, ...this.#protectedPeers]);
    return [...addresses].map((address) => this.#entries.get(address)).filter((entry) => entry !== undefined);
  }

  #reservedNodes(): Entry[] {
    return this.#reservedEntries().filter(({ leadsElsewhere }) => !leadsElsewhere);
  }

  #isNew(address: string): boolean {
    return !this.#entries.has(address) && !this.#own.has(address) && address.length <= LIMITS.addressBytes;
  }

  /** Evicts entries as needed to add one more address. Returns false if the address cannot be added. */
  #ensureCapacity(host: string | undefined, senderRange: string | undefined): boolean {
    const dropped = planEvictions([...this.#entries.values()], this.ranges, host, senderRange);
    for (const { address } of dropped ?? []) this.#forget(address);
    return dropped !== undefined;
  }

  #rank({ address, claimedBy, lastSeenMs }: Entry): number {
    if (this.#undialledProtected.has(address)) return 0;
    if (this.isReserved(address)) return 1;
    if (lastSeenMs !== undefined) return 2;
    return claimedBy === undefined ? 3 : 4;
  }

  #forget(address: string): void {
    if (this.#only?.has(address)) return;
    this.#bootstrap.delete(address);
    if (this.#entries.delete(address)) this.store.deleteAddress(address);
  }

  /**
   * Converts a last-seen wall time to the entry's time fields. A time in the future means that the clock has been set
   * back, and counts as now.
   */
  #seenTimesOf(lastSeenMs: number): Pick<Entry, 'lastSeenMs' | 'answeredAtMs'> {
    const silentMs = Math.max(0, this.clock.nowMs() - lastSeenMs);
    return { lastSeenMs, answeredAtMs: this.clock.monotonicMs() - silentMs };
  }

  #add(address: string, source: Entry['source']): Entry {
    const entry: Entry = {
      address,
      host: hostOf(address),
      source,
      isSeed: false,
      key: undefined,
      nodeId: undefined,
      claimedBy: undefined,
      senderRange: undefined,
      learntFrom: undefined,
      lastSeenMs: undefined,
      answeredAtMs: undefined,
      failures: 0,
      nextDialMs: this.clock.monotonicMs(),
      leadsElsewhere: false,
    };
    this.#entries.set(address, entry);
    return entry;
  }
}
