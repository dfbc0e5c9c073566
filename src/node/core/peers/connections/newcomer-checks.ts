import { Inject, Injectable } from '@nestjs/common';
import { NODE_CONFIG } from '../../../base/common/injection-keys.js';
import type { NodeConfig } from '../../../base/config/node-config.js';
import { ChainService } from '../../chain/chain.service.js';
import { Scoring, type Ban } from '../defence/scoring.js';
import { PeerTable } from '../peer-table.js';
import type { Direction, Peer, PeerIdentity, Rival } from '../peer.js';
import { BANNED, DUPLICATE_SESSION, linkRefusal } from '../protocol/farewell.js';
import { certificateMismatch, readHello, type HelloRefusal } from '../protocol/hello.js';
import type { BodyOf } from '../protocol/messages.js';
import type { PeerTip } from '../protocol/wire.js';
import type { Session } from '../sessions/session.js';
import { Heartbeat } from './heartbeat.js';
import { CutLinks } from './cut-links.js';
import type { Handshake } from './handshake.js';
import { OwnIdentity } from './own-identity.js';
import { SlotAllocator } from './slot-allocator.js';

/**
 * Goodbye reason for a session with ourselves. A node that listens on all interfaces learns its own address from peers
 * and dials it once.
 */
export const SAME_NODE = 'this is the same node';
/** Goodbye reason for a process whose key is in use by another running process. */
export const KEY_IN_USE = 'another process uses the same node key or certificate; was a data directory copied?';

/**
 * Why a peer with a valid Hello gets no session. `reason` is sent to the peer in a Goodbye. 'self' means that the node
 * dialled itself. 'key-in-use' means that another live process has the same key; `other` is that process's session, or
 * undefined if it is this process.
 */
export interface Rejection {
  readonly kind: 'banned' | 'link-refused' | 'no-slot' | 'duplicate' | 'restarted' | 'self' | 'key-in-use';
  readonly reason: string;
  readonly other?: Peer | undefined;
  readonly ban?: Ban;
}

/** A valid Hello, which may be followed by a Proof. */
export interface ValidHello {
  readonly kind: 'good';
  readonly identity: PeerIdentity;
  readonly tip: PeerTip;
}

/**
 * 'unacceptable' means that the Hello is invalid. 'turned-away' means that it is valid, but its sender gets no session.
 */
export type HelloDecision =
  | ValidHello
  | { readonly kind: 'unacceptable'; readonly refusal: HelloRefusal }
  | { readonly kind: 'turned-away'; readonly rejection: Rejection };

/**
 * Decides which sessions to keep. A peer must send a valid Hello, prove its key, be neither banned nor refused, and get
 * a slot. This class also chooses between two sessions with the same node. A peer that has not proved its key yet can
 * never cause another session to be closed.
 */
@Injectable()
export class NewcomerChecks {
  /** With mTLS, the Hello must name the same node as the certificate, and each certificate gets one session. */
  private readonly areCertificatesRequired: boolean;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    private readonly chain: ChainService,
    private readonly self: OwnIdentity,
    private readonly peers: PeerTable,
    private readonly slots: SlotAllocator,
    private readonly scoring: Scoring,
    private readonly cutLinks: CutLinks,
    private readonly heartbeat: Heartbeat,
  ) {
    this.areCertificatesRequired = config.network.tls !== undefined;
  }

  /**
   * Validates a Hello, without side effects. An inbound peer that would be rejected anyway is not asked for its proof.
   * An outbound peer is always asked, because its proof tells us which node is at the dialled address.
   * @param host the peer's host, used if its Hello contains only a port.
   * @throws WireError `malformed-message` if a field has the wrong size.
   */
  validateHello(hello: BodyOf<'hello'>, session: Session, direction: Direction, host: string): HelloDecision {
    const { chain, areCertificatesRequired, peers, self, slots } = this;
    const outcome = readHello(hello, chain.params, host);
    if (outcome.kind !== 'accepted') return { kind: 'unacceptable', refusal: outcome };
    const { identity, tip } = outcome;
    const mismatch = areCertificatesRequired ? certificateMismatch(identity.nodeId, session.provenNodeId) : undefined;
    if (mismatch !== undefined) return { kind: 'unacceptable', refusal: mismatch };
    const good: ValidHello = { kind: 'good', identity, tip };
    if (direction === 'outbound') return good;
    const isKnown = peers.has(identity.key) || identity.key === self.key.id;
    const newcomer = { key: identity.key, host: session.remoteHost, dialled: undefined, isRotation: false };
    const slotRefusal = isKnown ? undefined : slots.refusal(newcomer);
    const rejection =
      this.#banOrRefusal(identity, session) ?? (slotRefusal === undefined ? undefined : noSlot(slotRefusal));
    return rejection === undefined ? good : { kind: 'turned-away', rejection };
  }

  /**
   * Decides whether to accept a peer that has proved its key. Accepting it may close another session: an older one with
   * the same node, or one that is evicted from its slot.
   * @returns undefined if the peer is accepted.
   */
  acceptProven(identity: PeerIdentity, { session, dialled, isRotation }: Handshake): Rejection | undefined {
    const { self, slots } = this;
    if (identity.key === self.key.id) {
      if (identity.instanceNonce === self.instanceNonce) return { kind: 'self', reason: SAME_NODE };
      return { kind: 'key-in-use', reason: KEY_IN_USE };
    }
    const blocked = this.#banOrRefusal(identity, session);
    if (blocked !== undefined) return blocked;
    const existing = this.#existingSession(identity);
    if (existing !== undefined)
      return this.#resolveDuplicate(existing, identity, dialled === undefined ? 'inbound' : 'outbound');
    const refusal = slots.acceptNewcomer({ key: identity.key, host: session.remoteHost, dialled, isRotation });
    return refusal === undefined ? undefined : noSlot(refusal);
  }

  #banOrRefusal({ key, nodeId }: PeerIdentity, session: Session): Rejection | undefined {
    const { scoring, cutLinks } = this;
    const ban = scoring.banOf(key, session.remoteHost);
    if (ban !== undefined) return { kind: 'banned', reason: BANNED, ban };
    const reason = cutLinks.reasonFor(nodeId, key);
    return reason === undefined ? undefined : { kind: 'link-refused', reason };
  }

  /**
   * Finds an existing session with the same key. With mTLS, a session with the same node id also matches, because the
   * owner of one certificate could otherwise fill all slots by generating keys.
   */
  #existingSession({ key, nodeId }: PeerIdentity): Peer | undefined {
    const { areCertificatesRequired, peers } = this;
    return peers.get(key) ?? (areCertificatesRequired ? peers.all.find((peer) => peer.nodeId === nodeId) : undefined);
  }

  /**
   * Chooses between the existing and the new session with the same node, and closes the existing one if the new one
   * wins.
   */
  #resolveDuplicate(existing: Peer, identity: PeerIdentity, direction: Direction): Rejection | undefined {
    const { heartbeat, self } = this;
    const isSameProcess = existing.key === identity.key && existing.identity.instanceNonce === identity.instanceNonce;
    if (!isSameProcess) return this.#resolveRivals(existing, identity);
    // Two nodes that dial each other simultaneously must both keep the same session: the one that the node with the
    // lower key dialled. This case arises only if both dials were in flight together, because a dialler that is already
    // connected never sends its proof.
    if (direction === 'inbound' && existing.direction === 'outbound' && identity.key < self.key.id) {
      existing.session.close(DUPLICATE_SESSION);
      return undefined;
    }
    // If the peer dials us again, it has lost the existing session, so our end may be dead too. Probe it. If we were
    // the dialler, there is no sign that the session is dead, and a probe could do harm: on a slow link the pong could
    // be queued behind blocks, and the timeout would end a healthy session.
    if (direction === 'inbound') heartbeat.probe(existing, 'replaced by a new session');
    return { kind: 'duplicate', reason: DUPLICATE_SESSION };
  }

  /**
   * Rejects a second process that has the same key as a connected peer, and probes that peer. If the node has merely
   * restarted, the probe closes the dead session and a later retry succeeds. If the peer responds, the retry is
   * rejected as 'key-in-use'.
   */
  #resolveRivals(existing: Peer, { instanceNonce }: PeerIdentity): Rejection {
    if (existing.rival?.instanceNonce === instanceNonce && existing.rival.isPeerAlive) {
      return { kind: 'key-in-use', reason: KEY_IN_USE, other: existing };
    }
    const rival: Rival = { instanceNonce, isPeerAlive: false };
    existing.rival = rival;
    this.heartbeat.probe(existing, 'replaced by a new session', () => {
      rival.isPeerAlive = true;
    });
    return { kind: 'restarted', reason: 'an earlier session with this node is open; try again in a few seconds' };
  }
}

/**
 * Returns a Goodbye's reason for the log, where "this node" could mean either end of the link.
 * @param receiverId the id of the node that got the Goodbye.
 */
export function reasonForLog(reason: string, receiverId: string): string {
  return reason === linkRefusal(receiverId) ? 'the link is cut' : reason;
}

function noSlot(reason: string): Rejection {
  return { kind: 'no-slot', reason };
}
