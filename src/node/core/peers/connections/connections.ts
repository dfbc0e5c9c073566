import type { Clock } from '../../../base/common/clock.js';
import { isLoopback } from '../../../base/config/address.js';
import { LogLimiter } from '../../../base/common/log-limiter.js';
import type { Logger } from '../../../base/common/logger.js';
import type { Random } from '../../../base/common/random.js';
import type { RuleError } from '../../../../consensus/rule-error.js';
import type { ChainService } from '../../chain/chain.service.js';
import { Acceptance, DUPLICATE_SESSION, KEY_IN_USE, linkRefusal, type ValidHello } from './acceptance.js';
import { AllowanceBook } from '../defence/allowances.js';
import { PeerBudgets } from '../defence/budget.js';
import type { Channel, ChannelWrapper, Dialer } from '../sessions/channel.js';
import { Dialling } from './dialling.js';
import type { SelfIdentity } from '../protocol/hello.js';
import { Heartbeat } from './heartbeat.js';
import type { HostRanges } from '../address-book/host-ranges.js';
import { LinkRefusals, type Refuser } from './link-refusals.js';
import type { BodyOf, WireError } from '../protocol/messages.js';
import { BENIGN_REASONS, MAX_REASON_CHARS, SHUTTING_DOWN } from './opening-reports.js';
import { Openings } from '../meet-peer.js';
import { Peer, type Direction } from '../peer.js';
import type { Penalty } from '../peers.events.js';
import type { PeerBook } from '../address-book/peer-book.js';
import { PeerTable } from '../peer-table.js';
import { cutText } from '../protocol/peer-text.js';
import { Penalties, type PenaltyMeter } from '../defence/penalties.js';
import { subjectOf, type Scoring } from '../defence/scoring.js';
import type { Seeds } from '../address-book/seeds.js';
import { SeenCache } from '../sessions/seen-cache.js';
import type { HandlerTable, Session, TrafficMeter } from '../sessions/session.js';
import { SlotPolicy } from './slot-policy.js';

/**
 * A session must last this long to reset its address's back-off. Otherwise a peer that keeps dropping us would be
 * redialled rapidly.
 */
const STABLE_SESSION_MS = 10_000;
/** Maximum number of inbound sessions that have not completed the handshake. */
const MAX_ARRIVING = 64;
/**
 * Maximum number of unfinished inbound handshakes per remote host. Several nodes behind one router may start together.
 */
const MAX_ARRIVING_PER_HOST = 8;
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

/** Returns how many incoming bytes may be in flight or unread per peer, if there are up to `maxPeers` peers. */
export function unreadBytesOf(maxPeers: number): number {
  return Math.min(MAX_UNREAD_BYTES_PER_PEER, Math.floor(MAX_UNREAD_BYTES / maxPeers));
}

export interface ConnectionsEvents {
  /** Returns the handlers for the messages that a peer may send after the handshake, except for the heartbeat. */
  handlersFor(peer: Peer): HandlerTable;
  connected(peer: Peer): void;
  /** @param reason the peer's own text if it sent one, otherwise ours. */
  disconnected(peer: Peer, reason: string): void;
  penalised?(penalty: Penalty): void;
  /** Returns addresses to suggest to a node for which we have no slot. */
  alternatives(): BodyOf<'peers'>;
  /** Called when a node that has no slot for us suggests other addresses. */
  redirected(session: Session, message: BodyOf<'peers'>): void;
  /** Called when a message from the peer contained its tip. */
  sawTip(peer: Peer): void;
}

export interface ConnectionsMeter extends TrafficMeter, PenaltyMeter {
  /** An inbound peer lost its slot to a newcomer. */
  evicted(): void;
}

export interface ConnectionsDeps {
  readonly self: SelfIdentity;
  readonly maxPeers: number;
  readonly heartbeatMs: number;
  /** Whether mTLS is used. If so, a peer's Hello must name the same node as its certificate. */
  readonly areCertificatesRequired: boolean;
  readonly chain: ChainService;
  readonly dialer: Dialer;
  readonly wrapChannel: ChannelWrapper | undefined;
  readonly book: PeerBook;
  readonly ranges: HostRanges;
  readonly seeds: Seeds;
  readonly scoring: Scoring;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly meter: ConnectionsMeter;
  readonly events: ConnectionsEvents;
}

/** Manages the life cycle of sessions: dialling and accepting, the handshake, the heartbeat and disconnection. */
export class Connections {
  readonly peers = new PeerTable();
  readonly refusals = new LinkRefusals();
  readonly #deps: ConnectionsDeps;
  readonly #logLimiter: LogLimiter;
  readonly #budgets: PeerBudgets;
  readonly #allowances: AllowanceBook;
  readonly #heartbeat: Heartbeat;
  readonly #penalties: Penalties;
  readonly #openings: Openings;
  readonly #dialling: Dialling;
  readonly #sharedIds = new SeenCache(MAX_SHARED_IDS);
  #stopped = false;

  constructor(deps: ConnectionsDeps) {
    const { book, chain, clock, events, log, maxPeers, meter, random, ranges, scoring, seeds, self } = deps;
    this.#deps = deps;
    this.#budgets = new PeerBudgets(clock);
    this.#allowances = new AllowanceBook(clock);
    const lines = (this.#logLimiter = new LogLimiter(log, clock));
    this.#penalties = new Penalties({ scoring, lines, meter, penalised: (penalty) => events.penalised?.(penalty) });
    this.#heartbeat = new Heartbeat(deps.heartbeatMs, chain, clock, {
      sawTip: (peer) => events.sawTip(peer),
      blame: (peer, error) => this.blame(peer, error),
    });
    const { peers, refusals } = this;
    const slots = new SlotPolicy({
      maxPeers,
      peers,
      book,
      ranges,
      clock,
      isRotation: (address) => this.#dialling.isRotation(address),
      evicted: () => meter.evicted(),
    });
    const acceptance = new Acceptance({
      self,
      params: chain.params,
      areCertificatesRequired: deps.areCertificatesRequired,
      peers,
      slots,
      scoring,
      refusals,
      heartbeat: this.#heartbeat,
    });
    this.#openings = new Openings({
      ...{ self, chain, acceptance, penalties: this.#penalties, book, seeds, clock, random, log, lines, meter },
      wrapChannel: deps.wrapChannel,
      events: {
        admit: (session, hello, dialled) => this.#admit(session, hello, dialled),
        closed: (peer, reason) => this.#closed(peer, reason),
        dialEnded: (address) => this.#dialling.ended(address),
        alternatives: () => events.alternatives(),
        redirected: (session, message) => events.redirected(session, message),
      },
    });
    this.#dialling = new Dialling({
      ...{ book, seeds, scoring, refusals, peers, slots, ranges, clock, random },
      dialer: deps.dialer,
      open: (channel, address) => this.#openings.open(channel, address),
    });
  }

  start(): void {
    this.#dialling.start();
  }

  stop(): void {
    this.#stopped = true;
    this.#dialling.stop();
    this.#openings.closeAll(SHUTTING_DOWN);
    for (const peer of this.peers.all) peer.session.close(SHUTTING_DOWN);
  }

  /** Probes every peer and redials every failed address. Called after the process was suspended. */
  recheck(): void {
    for (const peer of this.peers.all) this.#heartbeat.probe(peer, 'no response after this node slept');
    this.redial();
  }

  broadcastTip(): void {
    for (const peer of this.peers.all) this.#heartbeat.sendTip(peer);
  }

  acceptInbound(channel: Channel): void {
    const { remoteHost } = channel;
    const { arriving } = this.#openings;
    const fromHost = arriving.filter((session) => session.remoteHost === remoteHost).length;
    const isFlooded = arriving.length >= MAX_ARRIVING || (fromHost >= MAX_ARRIVING_PER_HOST && !isLoopback(remoteHost));
    if (this.#stopped || isFlooded || this.#deps.scoring.isBanned(undefined, remoteHost)) channel.close();
    else this.#openings.open(channel, undefined);
  }

  /** Penalises the peer for breaking a rule, and ends the session if that results in a ban. */
  blame(peer: Peer, error: RuleError | WireError): void {
    this.#penalties.blame(peer, error);
  }

  /** See `BlockReceiverPorts.mayRepeat`. */
  mayRepeat(peer: Peer, bytes: number): boolean {
    return this.#penalties.mayRepeat(peer, bytes);
  }

  /** Closes all sessions with the named node and refuses new ones, whichever side dials. */
  refuse(name: string, by: Refuser): void {
    const peers = this.peers.named(name);
    const keys = [...peers.map(({ key }) => key), ...this.#deps.book.keysOf(name)];
    this.refusals.refuse(name, keys, peers[0]?.displayAddress, by);
    for (const peer of peers) peer.session.close(linkRefusal(peer.nodeId));
  }

  /**
   * Lifts a refusal. If no other refusal remains, dials the node's known addresses immediately, ignoring their
   * back-off.
   */
  allow(name: string, by: Refuser): void {
    this.refusals.allow(name, by);
    this.#deps.book.resetBackoff(name);
    this.#dialling.dialDue();
  }

  /** Dials all eligible addresses immediately, ignoring their back-off. */
  redial(): void {
    this.#deps.book.resetBackoff();
    this.#dialling.dialDue();
  }

  #admit(session: Session, { identity, tip }: ValidHello, dialled: string | undefined): Peer {
    const { book, clock, events } = this.#deps;
    const budget = this.#budgets.open(session);
    const allowances = this.#allowances.enter(subjectOf(identity.key, session.remoteHost)!);
    const direction: Direction = dialled === undefined ? 'inbound' : 'outbound';
    const moment = { connectedAtMs: clock.monotonicMs(), lastSeenMs: clock.nowMs() };
    const peer = new Peer({ identity, session, direction, dialled, tip, ...moment, budget, allowances });
    session.named(peer.nodeId);
    session.widen(unreadBytesOf(this.#deps.maxPeers));
    session.gate = (body, bytes) => this.#penalties.mayHandle(peer, body, bytes);
    this.#warnOfSharedId(peer);
    this.peers.add(peer);
    if (dialled !== undefined) book.reached(dialled, peer);
    const { address } = identity;
    if (address !== undefined && allowances.takeAddresses(1) === 1) book.claimed(address, peer.key, session.remoteHost);
    this.#updateProtectedPeers();
    session.handlers = {
      ...events.handlersFor(peer),
      ping: (ping) => this.#heartbeat.respond(peer, ping),
      goodbye: ({ reason }) => {
        peer.farewell = cutText(reason, MAX_REASON_CHARS);
      },
    };
    const facts = { peer: peer.nodeId, key: peer.key, address: peer.displayAddress, direction };
    const line = {
      level: 'info',
      kind: 'new sessions',
      host: session.remoteHost,
      perHost: MAX_SESSION_LOG_LINES,
    } as const;
    this.#logLimiter.write(line, facts, `Connected to peer ${peer.nodeId}`);
    this.#heartbeat.monitor(peer);
    events.connected(peer);
    return peer;
  }

  /**
   * Warns if two nodes have the same node id. That is allowed, because ids are only labels, but the operator should
   * know.
   */
  #warnOfSharedId(peer: Peer): void {
    const { self } = this.#deps;
    const { nodeId } = peer;
    const other = nodeId === self.nodeId ? 'this node' : this.peers.named(nodeId)[0]?.displayAddress;
    if (other === undefined || this.#sharedIds.has(nodeId)) return;
    this.#sharedIds.add(nodeId);
    const text = `Two nodes call themselves ${nodeId}: ${other} and ${peer.displayAddress}. Give each its own node_id`;
    const line = { level: 'warn', kind: 'shared node ids', host: peer.session.remoteHost } as const;
    this.#logLimiter.write(line, { peer: nodeId, addresses: [other, peer.displayAddress] }, text);
  }

  /**
   * Passes the addresses of our outbound peers, longest connected first, to the book, which picks the protected peers
   * from them.
   */
  #updateProtectedPeers(): void {
    this.#deps.book.protectPeers(this.peers.all.flatMap(({ dialled }) => dialled ?? []));
  }

  #closed(peer: Peer, reason: string): void {
    const { book, clock, events, log } = this.#deps;
    this.peers.remove(peer);
    this.#budgets.close(peer.budget);
    this.#allowances.leave(subjectOf(peer.key, peer.session.remoteHost)!, peer.allowances);
    if (!this.#stopped) this.#updateProtectedPeers();
    if (clock.monotonicMs() - peer.connectedAtMs >= STABLE_SESSION_MS) book.lost(peer.key);
    // Closing a duplicate session is benign. Check the peer's Goodbye too, because the peer may have noticed the
    // duplicate first.
    const isBenign = BENIGN_REASONS.has(reason) || peer.farewell === DUPLICATE_SESSION;
    const level = isBenign ? 'debug' : peer.farewell === KEY_IN_USE ? 'warn' : 'info';
    const suffix = peer.farewell === KEY_IN_USE ? `: ${KEY_IN_USE}` : '';
    const facts = { peer: peer.nodeId, reason, said: peer.farewell };
    const text = `Disconnected from peer ${peer.nodeId}${suffix}`;
    const host = peer.session.remoteHost;
    if (level === 'debug') log.debug(facts, text);
    else this.#logLimiter.write({ level, kind: 'ended sessions', host, perHost: MAX_SESSION_LOG_LINES }, facts, text);
    events.disconnected(peer, peer.farewell ?? reason);
  }
}
