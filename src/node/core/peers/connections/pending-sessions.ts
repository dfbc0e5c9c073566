import { Inject, Injectable, Optional } from '@nestjs/common';
import type { Clock } from '../../../base/common/time/clock.js';
import { TransientFault } from '../../../base/common/transient-fault.js';
import { CLOCK, RANDOM } from '../../../base/common/injection-keys.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { Random } from '../../../base/common/random.js';
import { ChainService } from '../../chain/chain.service.js';
import { PeerBook } from '../address-book/peer-book.js';
import { Seeds } from '../address-book/seeds.js';
import { describeBan, ownBanProblem } from '../defence/ban-texts.js';
import { LocalHosts } from '../defence/local-hosts.js';
import { Penalties } from '../defence/penalties.js';
import { Scoring } from '../defence/scoring.js';
import { Discovery } from '../discovery.js';
import { NO_ANSWER, isForOperators } from '../grpc/dial-failure.js';
import type { Peer } from '../peer.js';
import { hostOf } from '../protocol/address.js';
import {
  BANNED,
  DUPLICATE_SESSION,
  OTHER_NETWORK,
  readGoodbye,
  refusalKindOf,
  refusalOf,
} from '../protocol/farewell.js';
import { HandshakeMessages } from '../protocol/handshake-messages.js';
import { NONCE_BYTES } from '../protocol/hello.js';
import { encodeMessage, type BodyCase, type BodyOf } from '../protocol/messages.js';
import { explainRefusal } from '../protocol/other-network.js';
import { LIMIT_DETAILS, TOO_MANY_HANDSHAKES, limitOf } from '../protocol/peer-limits.js';
import { PEERS_LOG } from '../reports/peers-log.js';
import { PeersMetrics } from '../reports/peers.metrics.js';
import { CHANNEL_WRAPPER, type Channel, type ChannelWrapper } from '../sessions/channel.js';
import { OutgoingMemory } from '../sessions/outgoing-queue.js';
import { Session } from '../sessions/session.js';
import { NewcomerChecks, type Rejection, type ValidHello } from './newcomer-checks.js';
import { Connections } from './connections.js';
import { HandshakeLog, SHUTTING_DOWN } from './handshake-log.js';
import { Handshake, timeoutReason } from './handshake.js';
import { OwnIdentity } from './own-identity.js';
import { NO_FREE_SLOT } from './slot-allocator.js';
import { LimitAdvice } from './limit-advice.js';

/** Maximum number of inbound sessions that have not completed the handshake. */
const MAX_ARRIVING = 64;
/**
 * Maximum number of unfinished inbound handshakes per remote host. Several nodes behind one router may start together.
 */
const MAX_ARRIVING_PER_HOST = 8;
/** Limit on unsent bytes for all sessions together. Four peers that read nothing would reach it. */
const MAX_UNSENT_BYTES = 128 * 1024 * 1024;

/** Creates the sessions in which ../meet-peer.ts runs, limits their number, and turns away unwanted nodes. */
@Injectable()
export class PendingSessions {
  /** The unfinished handshakes, each with the function to call when it is over. */
  readonly #unfinished = new Map<Handshake, () => void>();
  readonly #reports: HandshakeLog;
  readonly #memory = new OutgoingMemory(MAX_UNSENT_BYTES);
  #stopped = false;

  constructor(
    private readonly chain: ChainService,
    private readonly self: OwnIdentity,
    private readonly checks: NewcomerChecks,
    private readonly connections: Connections,
    private readonly discovery: Discovery,
    private readonly book: PeerBook,
    private readonly seeds: Seeds,
    private readonly localHosts: LocalHosts,
    private readonly scoring: Scoring,
    private readonly penalties: Penalties,
    private readonly metrics: PeersMetrics,
    private readonly limitAdvice: LimitAdvice,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    @Inject(PEERS_LOG) private readonly log: Logger,
    private readonly lines: LogLimiter,
    @Optional() @Inject(CHANNEL_WRAPPER) private readonly wrapChannel?: ChannelWrapper,
  ) {
    this.#reports = new HandshakeLog(log, lines, clock, self.nodeId);
  }

  stop(): void {
    this.#stopped = true;
    for (const { session } of [...this.#unfinished.keys()]) session.close(SHUTTING_DOWN);
  }

  /** Returns false, and closes the channel, if a host that has dialled us may not begin a handshake. */
  letIn(channel: Channel): boolean {
    const host = channel.remoteHost;
    this.localHosts.refresh();
    const ban = this.scoring.banOf(undefined, host);
    if (ban !== undefined) {
      this.#sayGoodbye(channel, { reason: BANNED, detail: describeBan(ban) });
      this.#reports.refusedBanned(host, ban);
    } else if (this.#isFlooded(host)) {
      this.#sayGoodbye(channel, { reason: TOO_MANY_HANDSHAKES, detail: LIMIT_DETAILS.handshakes });
      this.limitAdvice.report('handshakes', host);
    } else if (!this.#stopped && !this.chain.branches.isChoosing) return true;
    channel.close();
    return false;
  }

  /** Sends a Goodbye without a session, so that nothing that the host sends is read. */
  #sayGoodbye(channel: Channel, value: BodyOf<'goodbye'>): void {
    const goodbye = encodeMessage({ id: 0, inReplyTo: 0, body: { $case: 'goodbye', value } });
    this.metrics.sent('goodbye', goodbye.length);
    channel.send(goodbye);
  }

  #isFlooded(host: string): boolean {
    const arriving = [...this.#unfinished.keys()].filter(({ dialled }) => dialled === undefined);
    const fromHost = arriving.filter(({ session }) => session.remoteHost === host).length;
    return arriving.length >= MAX_ARRIVING || (fromHost >= MAX_ARRIVING_PER_HOST && !this.localHosts.has(host));
  }

  open(channel: Channel, dialled: string | undefined, onEnd: () => void): Handshake {
    const { chain, clock, random, self } = this;
    if (dialled !== undefined) this.localHosts.refresh();
    const session: Session = new Session({
      channel: this.wrapChannel?.(channel) ?? channel,
      clock,
      meter: this.metrics,
      events: {
        misbehaved: (error) => this.penalties.penalise(session, handshake.peer, error, handshake.nodeId),
        failed: (error, kind) => this.#failed(handshake, error, kind),
        closed: (reason) => this.#closed(handshake, reason),
      },
      memory: this.#memory,
    });
    const direction = dialled === undefined ? 'inbound' : 'outbound';
    const messages = new HandshakeMessages(self, chain.genesis, direction, random.bytes(NONCE_BYTES));
    const handshake: Handshake = new Handshake(session, messages, dialled, clock);
    session.handlers = { goodbye: (message) => this.#refused(handshake, message) };
    if (dialled !== undefined) this.#awaitRedirection(session);
    this.#unfinished.set(handshake, onEnd);
    return handshake;
  }

  /** Lets the node that is being dialled at this address replace the newest outbound peer. */
  markRotation(address: string): void {
    for (const handshake of this.#unfinished.keys()) if (handshake.dialled === address) handshake.isRotation = true;
  }

  hasRotation(): boolean {
    return [...this.#unfinished.keys()].some(({ isRotation }) => isRotation);
  }

  /** Returns undefined, and closes the session, if the Hello is invalid or its sender is unwanted. */
  checkHello(handshake: Handshake, hello: BodyOf<'hello'>): ValidHello | undefined {
    const { session, dialled } = handshake;
    const direction = dialled === undefined ? 'inbound' : 'outbound';
    const host = dialled === undefined ? session.remoteHost : hostOf(dialled);
    const decision = this.checks.validateHello(hello, session, direction, host);
    if (decision.kind === 'good') {
      handshake.nodeId = decision.identity.nodeId;
      return decision;
    }
    if (decision.kind === 'turned-away') this.#reject(handshake, decision.rejection);
    else {
      this.#reports.notAccepted(session, dialled, decision.refusal.reason);
      session.close(decision.refusal.reason);
    }
    return undefined;
  }

  /** Finds a slot for a node that has proved its key. Returns false, and closes the session, if it gets none. */
  findSlot(handshake: Handshake, hello: BodyOf<'hello'>, { identity }: ValidHello): boolean {
    const { book, seeds } = this;
    const { session, dialled } = handshake;
    const rejection = this.checks.acceptProven(identity, handshake);
    if (rejection === undefined) return true;
    if (rejection.kind === 'key-in-use') {
      // With our proof, the peer learns of the conflict too.
      if (dialled !== undefined) handshake.sendProof(hello);
      this.#reports.keyInUse(session, identity, rejection.other);
    }
    if (dialled !== undefined && rejection.kind === 'self') {
      if (seeds.has(dialled)) seeds.ledToSelf(dialled);
      else book.noteOwn(dialled);
    }
    // Record which node is at this address, so that the address is not dialled again while that node is connected or
    // refused.
    const isAddressIdentified = rejection.kind === 'duplicate' || rejection.kind === 'link-refused';
    if (isAddressIdentified && dialled !== undefined) book.reached(dialled, identity);
    this.#reject(handshake, rejection);
    return false;
  }

  admit(handshake: Handshake, hello: ValidHello): Peer {
    this.#finish(handshake);
    handshake.peer = this.connections.add(handshake.session, hello, handshake.dialled);
    return handshake.peer;
  }

  #reject(handshake: Handshake, rejection: Rejection): void {
    const { session, dialled } = handshake;
    const limit = limitOf(rejection.reason);
    if (limit !== undefined && dialled === undefined) {
      // Suggest other nodes. Otherwise a new node that knows only nodes without free slots would never find a peer.
      session.notify({ $case: 'peers', value: this.discovery.alternatives() });
      this.limitAdvice.report(limit, session.remoteHost);
      return session.close(rejection.reason, LIMIT_DETAILS[limit]);
    }
    handshake.ban = rejection.ban;
    if (rejection.ban !== undefined) this.#reports.refusedBanned(session.remoteHost, rejection.ban);
    session.close(rejection.reason, rejection.ban && describeBan(rejection.ban));
  }

  /** Lets a dialled node that has no slot for us suggest other addresses, once, before its Hello. */
  #awaitRedirection(session: Session): void {
    const peers = (message: BodyOf<'peers'>): void => {
      const { peers: _used, ...others } = session.handlers;
      session.handlers = others;
      this.discovery.receiveAlternatives(message, session.remoteHost);
    };
    session.handlers = { ...session.handlers, peers };
  }

  #refused(handshake: Handshake, goodbye: BodyOf<'goodbye'>): void {
    const { session, dialled } = handshake;
    const reason = explainRefusal(goodbye.reason, this.chain.params);
    const farewell = readGoodbye({ ...goodbye, reason });
    if (dialled !== undefined && farewell.reason === NO_FREE_SLOT) this.book.noteFull(dialled);
    handshake.farewell = farewell;
    this.#reports.refusedBy(session, dialled, farewell);
    // Close the session, or an unauthenticated peer could repeat the Goodbye indefinitely.
    session.close('refused by the peer');
  }

  #failed({ peer, session }: Handshake, error: unknown, kind: BodyCase | undefined): void {
    const facts = { err: error, peer: peer?.nodeId, message: kind };
    const line = {
      level: 'error',
      kind: 'messages that this node failed to handle',
      host: session.remoteHost,
    } as const;
    // A TransientFault is logged once at its source, not for every message that it affects.
    if (error instanceof TransientFault) this.log.debug(facts, `Failed to handle a message (${kind})`);
    else this.lines.write(line, facts, `Failed to handle a message (${kind})`);
  }

  #closed(handshake: Handshake, reason: string): void {
    const { peer, session, dialled, farewell, ban } = handshake;
    if (peer !== undefined) return this.connections.remove(peer, reason);
    this.#finish(handshake);
    this.log.debug({ address: dialled ?? session.remoteHost, reason }, `Session not opened: ${reason}`);
    // A duplicate shows that the address works.
    if (dialled === undefined || (farewell?.reason ?? reason) === DUPLICATE_SESSION) return;
    if (farewell !== undefined) this.book.noteProblem(dialled, refusalOf(farewell), refusalKindOf(farewell.reason));
    else if (ban !== undefined) this.book.noteProblem(dialled, ownBanProblem(ban));
    // This reason is our own, so a ban in it is not a ban of this node.
    else if (refusalKindOf(reason) === OTHER_NETWORK) this.book.noteProblem(dialled, reason, OTHER_NETWORK);
    else if (limitOf(reason) !== undefined) this.book.noteProblem(dialled, `this node has ${reason}`);
    else this.book.noteProblem(dialled, reason === timeoutReason('Hello') ? NO_ANSWER : reason);
    if (isForOperators(reason)) this.#reports.notAccepted(session, dialled, reason);
  }

  #finish(handshake: Handshake): void {
    handshake.stopWaiting();
    this.#unfinished.get(handshake)?.();
    this.#unfinished.delete(handshake);
  }
}
