import type { ChainService } from '../chain/chain.service.js';
import type { Clock, Timer } from '../../base/common/clock.js';
import { TransientFault } from '../../base/common/faults.js';
import type { LogLimiter } from '../../base/common/log-limiter.js';
import type { Logger } from '../../base/common/logger.js';
import type { Random } from '../../base/common/random.js';
import { explainRefusal } from './protocol/other-network.js';
import type { Acceptance, ValidHello, Rejection } from './connections/acceptance.js';
import { hostOf } from './protocol/address.js';
import type { Channel, ChannelWrapper } from './sessions/channel.js';
import { NO_ANSWER, isForOperators } from './grpc/dial-failure.js';
import { NONCE_BYTES, type SelfIdentity } from './protocol/hello.js';
import type { BodyOf } from './protocol/messages.js';
import { MAX_REASON_CHARS, OpeningReports } from './connections/opening-reports.js';
import { OutgoingMemory } from './sessions/outgoing-queue.js';
import type { Direction, Peer, PeerIdentity } from './peer.js';
import type { PeerBook } from './address-book/peer-book.js';
import { cutText } from './protocol/peer-text.js';
import type { Penalties } from './defence/penalties.js';
import { Handshake } from './protocol/handshake.js';
import type { Seeds } from './address-book/seeds.js';
import { Session, type HandlerTable, type TrafficMeter } from './sessions/session.js';
import { NO_FREE_SLOT } from './connections/slot-policy.js';

/**
 * How long to wait for the peer's Hello, which takes two or three round trips to arrive. The same timeout then starts
 * again for the peer's Proof.
 */
const HANDSHAKE_TIMEOUT_MS = 5_000;
/** Maximum number of unknown messages before the Proof. A newer node may send a few, but has no reason to send many. */
const MAX_UNKNOWN = 20;
const MAX_UNKNOWN_BYTES = 64 * 1024;
/** Limit on unsent bytes for all sessions together. Four peers that read nothing would reach it. */
const MAX_UNSENT_BYTES = 128 * 1024 * 1024;

export interface OpeningsEvents {
  /** Called when the peer has proved its key and has a slot. */
  admit(session: Session, hello: ValidHello, dialled: string | undefined): Peer;
  /** Called when the session of an admitted peer ends. */
  closed(peer: Peer, reason: string): void;
  dialEnded(address: string): void;
  /** Returns addresses to suggest to a node for which we have no slot. */
  alternatives(): BodyOf<'peers'>;
  /** Called when a node that has no slot for us suggests other addresses. */
  redirected(session: Session, message: BodyOf<'peers'>): void;
}

export interface OpeningsDeps {
  readonly self: SelfIdentity;
  readonly chain: ChainService;
  readonly acceptance: Acceptance;
  readonly penalties: Penalties;
  readonly book: PeerBook;
  readonly seeds: Seeds;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly lines: LogLimiter;
  readonly meter: TrafficMeter;
  readonly wrapChannel: ChannelWrapper | undefined;
  readonly events: OpeningsEvents;
}

interface Opening {
  readonly session: Session;
  readonly handshake: Handshake;
  /** The address that we dialled; undefined for an inbound channel. */
  readonly dialled: string | undefined;
}

/**
 * Runs each session's handshake, from the first byte until the peer is admitted. The dialler sends its Hello first. If
 * that Hello is valid, the acceptor responds with its own Hello and Proof. The dialler's Proof comes last, so that it
 * is never sent to a node that the dialler rejects.
 */
export class Openings {
  readonly #deps: OpeningsDeps;
  readonly #sessions = new Map<Session, Direction>();
  readonly #reports: OpeningReports;
  readonly #memory = new OutgoingMemory(MAX_UNSENT_BYTES);

  constructor(deps: OpeningsDeps) {
    this.#deps = deps;
    this.#reports = new OpeningReports(deps.log, deps.lines, deps.clock);
  }

  /** Inbound sessions that have not completed the handshake. */
  get arriving(): readonly Session[] {
    return [...this.#sessions].flatMap(([session, direction]) => (direction === 'inbound' ? session : []));
  }

  closeAll(reason: string): void {
    for (const session of [...this.#sessions.keys()]) session.close(reason);
  }

  /**
   * Starts the handshake on a new channel.
   * @param dialled the address that we dialled, or undefined for an inbound channel.
   */
  open(channel: Channel, dialled: string | undefined): void {
    const { book, chain, clock, events, lines, log, meter, penalties, random, self, wrapChannel } = this.#deps;
    const direction: Direction = dialled === undefined ? 'inbound' : 'outbound';
    let peer: Peer | undefined;
    /** The peer's reason for refusing us, if it sent one. */
    let refusal: string | undefined;
    const session: Session = new Session({
      channel: wrapChannel?.(channel) ?? channel,
      clock,
      meter,
      events: {
        misbehaved: (error) => penalties.penalise(session, peer, error),
        failed: (error, kind) => {
          // A TransientFault is logged once at its source, not for every message that it affects.
          const facts = { err: error, peer: peer?.nodeId, message: kind };
          const line = {
            level: 'error',
            kind: 'messages that this node failed to handle',
            host: session.remoteHost,
          } as const;
          if (error instanceof TransientFault) log.debug(facts, `Failed to handle a message (${kind})`);
          else lines.write(line, facts, `Failed to handle a message (${kind})`);
        },
        closed: (reason) => {
          deadline.cancel();
          this.#ended(session, dialled);
          if (peer !== undefined) return events.closed(peer, reason);
          log.debug({ address: dialled ?? session.remoteHost, reason }, `Session not opened: ${reason}`);
          if (dialled === undefined) return;
          book.noteProblem(dialled, refusal ?? (reason === 'no Hello in time' ? NO_ANSWER : reason));
          if (isForOperators(reason)) this.#reports.notAccepted(session, dialled, reason);
        },
      },
      memory: this.#memory,
    });
    const handshake = new Handshake(self, chain.genesis, direction, random.bytes(NONCE_BYTES));
    const opening: Opening = { session, handshake, dialled };
    let awaited = 'Hello';
    const awaitNext = (): Timer => clock.after(HANDSHAKE_TIMEOUT_MS, () => session.close(`no ${awaited} in time`));
    let deadline = awaitNext();
    session.gate = this.#gate(session);
    const goodbye: HandlerTable = {
      goodbye: (message) => {
        const reason = explainRefusal(message.reason, chain.params);
        if (dialled !== undefined && reason === NO_FREE_SLOT) this.#deps.book.noteFull(dialled);
        refusal = `it refused us: ${cutText(reason, MAX_REASON_CHARS)}`;
        this.#reports.refusedBy(session, dialled, reason);
        // Close the session, or an unauthenticated peer could repeat the Goodbye indefinitely.
        session.close('refused by the peer');
      },
    };
    session.handlers = {
      ...goodbye,
      hello: (hello) => {
        const validHello = this.#handleHello(opening, hello);
        if (validHello === undefined) return;
        awaited = 'Proof';
        deadline.cancel();
        deadline = awaitNext();
        session.handlers = {
          ...goodbye,
          proof: (proof) => {
            handshake.checkProof(hello, proof);
            deadline.cancel();
            if (!this.#acceptProven(opening, hello, validHello.identity)) return;
            this.#ended(session, dialled);
            peer = events.admit(session, validHello, dialled);
          },
        };
      },
    };
    if (dialled !== undefined) this.#awaitRedirection(session);
    this.#sessions.set(session, direction);
    session.open();
    if (direction === 'outbound') this.#sendHello(opening);
  }

  #ended(session: Session, dialled: string | undefined): void {
    if (this.#sessions.delete(session) && dialled !== undefined) this.#deps.events.dialEnded(dialled);
  }

  /**
   * Returns the message filter for a session whose handshake is in progress. The filter limits messages of unknown
   * kinds. It drops them without a response, because a peer is served nothing until the handshake is complete.
   */
  #gate(session: Session): Session['gate'] {
    let unknown = 0;
    let unknownBytes = 0;
    return (body, bytes) => {
      if (body !== undefined) return true;
      unknown += 1;
      unknownBytes += bytes;
      if (unknown > MAX_UNKNOWN || unknownBytes > MAX_UNKNOWN_BYTES)
        session.close('flood of unknown messages before Hello and Proof');
      return false;
    };
  }

  /**
   * Validates the peer's Hello, and responds to it if the peer dialled us. Returns undefined if the session was closed.
   */
  #handleHello(opening: Opening, hello: BodyOf<'hello'>): ValidHello | undefined {
    const { session, handshake, dialled } = opening;
    const direction: Direction = dialled === undefined ? 'inbound' : 'outbound';
    const host = dialled === undefined ? session.remoteHost : hostOf(dialled);
    const decision = this.#deps.acceptance.validateHello(hello, session, direction, host);
    if (decision.kind === 'unacceptable') {
      const { reason } = decision.refusal;
      this.#reports.notAccepted(session, dialled, reason);
      session.close(reason);
    } else if (decision.kind === 'turned-away') this.#reject(opening, decision.rejection);
    else {
      if (direction === 'inbound') {
        this.#sendHello(opening);
        session.notify({ $case: 'proof', value: handshake.prove(hello) });
      }
      return decision;
    }
    return undefined;
  }

  #acceptProven(opening: Opening, hello: BodyOf<'hello'>, identity: PeerIdentity): boolean {
    const { session, handshake, dialled } = opening;
    const rejection = this.#deps.acceptance.acceptProven(identity, session, dialled);
    // As the dialler, send our proof if we accept the peer. Also send it if the peer's key is already in use, so that
    // the peer learns of the conflict.
    if (dialled !== undefined && (rejection === undefined || rejection.kind === 'key-in-use')) {
      session.notify({ $case: 'proof', value: handshake.prove(hello) });
    }
    if (rejection !== undefined) this.#rejectProven(opening, identity, rejection);
    return rejection === undefined;
  }

  #sendHello({ session, handshake }: Opening): void {
    session.notify({ $case: 'hello', value: handshake.hello(this.#deps.chain.tip) });
  }

  #reject({ session, dialled }: Opening, rejection: Rejection): void {
    // Suggest other nodes. Otherwise a new node that knows only nodes without free slots would never find a peer.
    if (rejection.kind === 'no-slot' && dialled === undefined) {
      session.notify({ $case: 'peers', value: this.#deps.events.alternatives() });
    }
    session.close(rejection.reason);
  }

  #rejectProven(opening: Opening, identity: PeerIdentity, rejection: Rejection): void {
    const { book, seeds } = this.#deps;
    const { session, dialled } = opening;
    if (rejection.kind === 'key-in-use') this.#reports.keyInUse(session, identity, rejection.other);
    if (dialled !== undefined && rejection.kind === 'self') {
      if (seeds.has(dialled)) seeds.ledToSelf(dialled);
      else book.noteOwn(dialled);
    }
    // Record which node is at this address, so that the address is not dialled again while that node is connected or
    // refused.
    const isAddressIdentified = rejection.kind === 'duplicate' || rejection.kind === 'link-refused';
    if (isAddressIdentified && dialled !== undefined) book.reached(dialled, identity);
    this.#reject(opening, rejection);
  }

  /** Lets a dialled node that has no slot for us suggest other addresses, once, before its Hello. */
  #awaitRedirection(session: Session): void {
    const { handlers } = session;
    const peers = (message: BodyOf<'peers'>): void => {
      session.handlers = handlers;
      this.#deps.events.redirected(session, message);
    };
    session.handlers = { ...handlers, peers };
  }
}
