import { Inject, Injectable } from '@nestjs/common';
import { BoundedMap } from '../../../base/common/limits/bounded-map.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { CLOCK, NODE_CONFIG } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import { READABLE_DETAILS, READABLE_LEVEL } from '../../../base/common/logging/readable-log.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { PeerBook } from '../address-book/peer-book.js';
import { AllowanceBook } from '../defence/allowances.js';
import { PeerBudgets } from '../defence/budget.js';
import { Penalties } from '../defence/penalties.js';
import { Scoring } from '../defence/scoring.js';
import { ExtensionSlot } from '../extension/peer-extension.js';
import { PeerTable } from '../peer-table.js';
import { Peer, type Direction } from '../peer.js';
import { PeersEvents } from '../peers.events.js';
import { DUPLICATE_SESSION, BANNED, isBan, refusalOf, type Farewell } from '../protocol/farewell.js';
import { FirstLinks } from '../reports/first-links.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { SeenCache } from '../sessions/seen-cache.js';
import type { Session } from '../sessions/session.js';
import { KEY_IN_USE, type ValidHello, reasonForLog } from './newcomer-checks.js';
import { BANNED_BY_PEER, BENIGN_REASONS, SHUTTING_DOWN } from './handshake-log.js';
import { OwnIdentity } from './own-identity.js';
import { ROTATED } from './slot-allocator.js';

/**
 * A session must last this long to reset its address's back-off. Otherwise a peer that keeps dropping us would be
 * redialled rapidly.
 */
const STABLE_SESSION_MS = 10_000;
/** Time in which the other session of two nodes that dialled each other is expected to open. */
const REPLACEMENT_MS = 2_000;
const MAX_REPLACED_SESSIONS = 1_000;
/** Maximum number of log lines about sessions per host and minute, enough for all nodes that may share one address. */
const MAX_SESSION_LOG_LINES = 60;
/** Limit on incoming bytes that are in flight or unread, for all peers together. */
const MAX_UNREAD_BYTES = 128 * 1024 * 1024;
/**
 * Limit on incoming bytes that are in flight or unread, per peer. At a 250 ms round trip it allows 16 MiB a second,
 * which is the highest rate at which a peer serves data.
 */
const MAX_UNREAD_BYTES_PER_PEER = 4 * 1024 * 1024;
/** Each node id that two nodes share is reported only once. This is the number of reported ids to remember. */
const MAX_SHARED_IDS = 1_000;
const ROTATION_EXPLAINED =
  'routine rotation; nodes regularly move one link, so that no group of peers can isolate them';

/** Returns how many incoming bytes may be in flight or unread per peer, if there are up to `maxPeers` peers. */
export function unreadBytesOf(maxPeers: number): number {
  return Math.min(MAX_UNREAD_BYTES_PER_PEER, Math.floor(MAX_UNREAD_BYTES / maxPeers));
}

/** Keeps the peer table, the peer book and the peers' budgets in step with the sessions that open and end. */
@Injectable()
export class Connections {
  readonly #budgets: PeerBudgets;
  readonly #allowances: AllowanceBook;
  /** Whose allowances each session uses. Its host may begin or cease to count as this machine while it lasts. */
  readonly #subjects = new WeakMap<Session, string>();
  /** When a peer's duplicate session ended, by key. The readable log showed no end, so it hides the new session too. */
  readonly #replacedAtMs = new BoundedMap<string, number>(MAX_REPLACED_SESSIONS);
  readonly #sharedIds = new SeenCache(MAX_SHARED_IDS);
  readonly #firstLinks = new FirstLinks();
  #stopped = false;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    private readonly self: OwnIdentity,
    private readonly peers: PeerTable,
    private readonly book: PeerBook,
    private readonly scoring: Scoring,
    private readonly penalties: Penalties,
    private readonly extension: ExtensionSlot,
    private readonly events: PeersEvents,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
  ) {
    this.#budgets = new PeerBudgets(clock);
    this.#allowances = new AllowanceBook(clock);
  }

  stop(): void {
    this.#stopped = true;
    for (const peer of this.peers.all) peer.session.close(SHUTTING_DOWN);
  }

  /** Makes a peer of a node that has proved its key and has a slot. */
  add(session: Session, { identity, tip }: ValidHello, dialled: string | undefined): Peer {
    const { book, clock, events } = this;
    const budget = this.#budgets.open(session);
    const subject = this.scoring.subjectOf(identity.key, session.remoteHost)!;
    this.#subjects.set(session, subject);
    const allowances = this.#allowances.enter(subject);
    const direction: Direction = dialled === undefined ? 'inbound' : 'outbound';
    const moment = { connectedAtMs: clock.monotonicMs(), lastSeenMs: clock.nowMs() };
    const peer = new Peer({ identity, session, direction, dialled, tip, ...moment, budget, allowances });
    session.named(peer.nodeId);
    session.widen(unreadBytesOf(this.config.network.maxPeers));
    session.gate = (body, bytes) => this.penalties.mayHandle(peer, body, bytes);
    this.#warnOfSharedId(peer);
    this.peers.add(peer);
    if (dialled !== undefined) book.reached(dialled, peer);
    const { address } = identity;
    if (address !== undefined && allowances.takeAddresses(1) === 1) {
      book.claimed(address, peer.key, session.remoteHost, peer.nodeId);
    }
    this.#updateProtectedPeers();
    peer.tipChanged = () => events.emit('tip', { nodeId: peer.nodeId, tip: peer.tip });
    const isReplacement = moment.connectedAtMs - (this.#replacedAtMs.get(peer.key) ?? -Infinity) <= REPLACEMENT_MS;
    this.#replacedAtMs.delete(peer.key);
    const facts = { peer: peer.nodeId, key: peer.key, address: peer.displayAddress, direction };
    const showing = isReplacement ? 'hidden' : this.#firstLinks.next(moment.connectedAtMs);
    const more = showing === 'last-shown' ? '; see all peers with `minichain peers`' : '';
    const text = `Connected to peer ${peer.nodeId} at ${peer.displayAddress}${more}`;
    const line = {
      level: 'info',
      kind: 'new sessions',
      host: session.remoteHost,
      perHost: MAX_SESSION_LOG_LINES,
    } as const;
    this.lines.write(line, { ...facts, [READABLE_LEVEL]: showing === 'hidden' ? 'debug' : 'info' }, text);
    return peer;
  }

  /**
   * Warns if two nodes have the same node id. That is allowed, because ids are only labels, but the operator should
   * know.
   */
  #warnOfSharedId(peer: Peer): void {
    const { self } = this;
    const { nodeId } = peer;
    const other = nodeId === self.nodeId ? 'this node' : this.peers.named(nodeId)[0]?.displayAddress;
    if (other === undefined || this.#sharedIds.has(nodeId)) return;
    this.#sharedIds.add(nodeId);
    const text = `Two nodes call themselves ${nodeId}: ${other} and ${peer.displayAddress}. Give each its own node_id`;
    const line = { level: 'warn', kind: 'shared node ids', host: peer.session.remoteHost } as const;
    this.lines.write(line, { peer: nodeId, addresses: [other, peer.displayAddress] }, text);
  }

  /**
   * Passes the addresses of our outbound peers, longest connected first, to the book, which picks the protected peers
   * from them.
   */
  #updateProtectedPeers(): void {
    this.book.protectPeers(this.peers.all.flatMap(({ dialled }) => dialled ?? []));
  }

  /** Called when the session of a peer has ended. */
  remove(peer: Peer, reason: string): void {
    const { book, clock, events, log } = this;
    this.peers.remove(peer);
    this.#budgets.close(peer.budget);
    this.#allowances.leave(this.#subjects.get(peer.session)!, peer.allowances);
    if (!this.#stopped) this.#updateProtectedPeers();
    if (clock.monotonicMs() - peer.connectedAtMs >= STABLE_SESSION_MS) book.lost(peer.key);
    book.forgetProblems(peer.key);
    const { reason: said, detail } = peer.farewell ?? {};
    // Closing a duplicate session is benign. Check the peer's Goodbye too, because the peer may have noticed the
    // duplicate first.
    const isDuplicate = reason === DUPLICATE_SESSION || said === DUPLICATE_SESSION;
    const level = isDuplicate || BENIGN_REASONS.has(reason) ? 'debug' : said === KEY_IN_USE ? 'warn' : 'info';
    if (level !== 'debug') this.#firstLinks.showAll();
    if (isDuplicate) this.#replacedAtMs.set(peer.key, clock.monotonicMs());
    const given = said === undefined ? reasonForLog(reason, peer.nodeId) : reasonForLog(said, this.self.nodeId);
    const why = given === ROTATED ? ROTATION_EXPLAINED : given;
    const text = `Disconnected ${said === undefined ? 'from' : 'by'} ${peer.nodeId}: ${why}${detail ? ` (${detail})` : ''}`;
    const facts = { peer: peer.nodeId, reason, said, detail, [READABLE_DETAILS]: [] };
    const host = peer.session.remoteHost;
    if (peer.farewell !== undefined && isBan(peer.farewell)) this.#reportBan(peer, peer.farewell);
    else if (level === 'debug') log.debug(facts, text);
    else this.lines.write({ level, kind: 'ended sessions', host, perHost: MAX_SESSION_LOG_LINES }, facts, text);
    events.emit('disconnected', { nodeId: peer.nodeId, reason: said ?? reason });
    this.extension.current.disconnected();
  }

  #reportBan({ key, nodeId, session }: Peer, farewell: Farewell): void {
    const { book } = this;
    for (const known of book.known) if (known.key === key) book.noteProblem(known.address, refusalOf(farewell), BANNED);
    const facts = { peer: nodeId, said: farewell.reason, detail: farewell.detail, [READABLE_DETAILS]: [] };
    const text = `Disconnected by ${nodeId}: ${farewell.reason}`;
    this.lines.write({ ...BANNED_BY_PEER, host: session.remoteHost }, facts, text);
  }
}
