import type { Clock, Timer } from '../../../base/common/time/clock.js';
import type { Ban } from '../defence/scoring.js';
import type { Peer } from '../peer.js';
import type { Farewell } from '../protocol/farewell.js';
import type { HandshakeMessages } from '../protocol/handshake-messages.js';
import type { BodyOf } from '../protocol/messages.js';
import type { OwnTip } from '../protocol/wire.js';
import type { Session } from '../sessions/session.js';

/**
 * How long to wait for the peer's Hello, which takes two or three round trips to arrive. The same timeout then starts
 * again for the peer's Proof.
 */
const HANDSHAKE_TIMEOUT_MS = 5_000;
/** Maximum number of unknown messages before the Proof. A newer node may send a few, but has no reason to send many. */
const MAX_UNKNOWN = 20;
const MAX_UNKNOWN_BYTES = 64 * 1024;

/** The decisions that a handshake leaves to the node. One that refuses the other node must close the session. */
interface Decisions<Newcomer> {
  tip(): OwnTip;
  /** Returns undefined to refuse. The Hello's key is not proved yet. */
  checkHello(hello: BodyOf<'hello'>): Newcomer | undefined;
  findSlot(newcomer: Newcomer, hello: BodyOf<'hello'>): boolean;
  admit(newcomer: Newcomer, hello: BodyOf<'hello'>): void;
}

/** Leads a session until its peer is admitted. It accepts only the next expected message, and only in time. */
export class Handshake {
  /** Set once the peer is admitted. */
  peer: Peer | undefined;
  /** The node id in the peer's Hello, once that Hello has been accepted. */
  nodeId: string | undefined;
  /** The peer's Goodbye, if it has refused us. */
  farewell: Farewell | undefined;
  /** Our ban, if we have refused the peer because of one. */
  ban: Ban | undefined;
  /** The chain work that our Hello has claimed. */
  claimedWork = 0n;
  /** Whether we dialled to replace the newest outbound peer. */
  isRotation = false;
  #deadline: Timer | undefined;
  #unknown = 0;
  #unknownBytes = 0;

  /** @param dialled the address that we dialled; undefined for an inbound channel. */
  constructor(
    readonly session: Session,
    private readonly messages: HandshakeMessages,
    readonly dialled: string | undefined,
    private readonly clock: Clock,
  ) {
    session.gate = (body, bytes) => body !== undefined || this.#dropUnknown(bytes);
  }

  /** Starts reading from the channel, and exchanges the Hellos and then the Proofs. */
  shakeHands<Newcomer>(node: Decisions<Newcomer>): void {
    const { session } = this;
    const weDialled = this.dialled !== undefined;
    const onHello = (hello: BodyOf<'hello'>): void => {
      const newcomer = node.checkHello(hello);
      if (newcomer === undefined) return;
      if (!weDialled) {
        this.#sendHello(node.tip());
        this.sendProof(hello);
      }
      const onProof = (proof: BodyOf<'proof'>): void => {
        this.messages.checkProof(hello, proof);
        if (!node.findSlot(newcomer, hello)) return;
        // The dialler's proof comes last, so that a node that it rejects never gets one.
        if (weDialled) this.sendProof(hello);
        this.stopWaiting();
        node.admit(newcomer, hello);
      };
      const { goodbye } = session.handlers;
      session.handlers = { ...(goodbye && { goodbye }), proof: onProof };
      this.#await('Proof');
    };
    if (weDialled) this.#sendHello(node.tip());
    session.handlers = { ...session.handlers, hello: onHello };
    this.#await('Hello');
    session.open();
  }

  #sendHello(tip: OwnTip): void {
    this.claimedWork = tip.chainWork;
    this.session.notify({ $case: 'hello', value: this.messages.hello(tip) });
  }

  sendProof(theirs: BodyOf<'hello'>): void {
    this.session.notify({ $case: 'proof', value: this.messages.prove(theirs) });
  }

  stopWaiting(): void {
    this.#deadline?.cancel();
  }

  #await(message: string): void {
    this.stopWaiting();
    const detail = `the ${message} must arrive within ${HANDSHAKE_TIMEOUT_MS / 1_000} s`;
    this.#deadline = this.clock.after(HANDSHAKE_TIMEOUT_MS, () => this.session.close(timeoutReason(message), detail));
  }

  /** A message of an unknown kind gets no response, because a peer is served nothing until the handshake is complete. */
  #dropUnknown(bytes: number): false {
    this.#unknown += 1;
    this.#unknownBytes += bytes;
    if (this.#unknown > MAX_UNKNOWN || this.#unknownBytes > MAX_UNKNOWN_BYTES)
      this.session.close(
        'flood of unknown messages before Hello and Proof',
        `at most ${MAX_UNKNOWN} messages and ${MAX_UNKNOWN_BYTES} bytes allowed`,
      );
    return false;
  }
}

/** Returns the Goodbye reason for a handshake message that has not arrived. */
export function timeoutReason(message: string): string {
  return `no ${message} in time`;
}
