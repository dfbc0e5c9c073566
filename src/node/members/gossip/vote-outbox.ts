import type { SignedVote } from '../../../consensus/vote.js';
import type { Clock, Timer } from '../../base/common/clock.js';
import type { Peer } from '../../core/peers/link/peer.js';

/** Maximum time that relayed signatures wait to be combined with this member's next message. */
export const RELAY_DELAY_MS = 20;

/** Votes and cosignatures that all belong to the same version of the member list. */
export interface Signatures {
  readonly versionId: string;
  readonly votes: readonly SignedVote[];
  readonly checkpoints: readonly string[];
}

export interface VoteOutboxDeps {
  readonly clock: Clock;
  /** Maximum number of votes and cosignatures in a combined message. */
  readonly maxCount: () => number;
  readonly send: (peer: Peer, signatures: Signatures) => void;
}

/**
 * Holds back the signatures that a member relays, so that they go out with that member's own next message. Most peers
 * already have these signatures from the signers, and relaying each one separately would multiply the cost of a round
 * by the number of members.
 */
export class VoteOutbox {
  readonly #deps: VoteOutboxDeps;
  readonly #held = new Map<Peer, Signatures>();
  #timer: Timer | undefined;

  constructor(deps: VoteOutboxDeps) {
    this.#deps = deps;
  }

  sendNow(peer: Peer, signatures: Signatures): void {
    this.#hold(peer, signatures);
    this.flush(peer);
  }

  sendLater(peer: Peer, signatures: Signatures): void {
    this.#hold(peer, signatures);
    this.#timer ??= this.#deps.clock.after(RELAY_DELAY_MS, () => this.flushAll());
  }

  flush(peer: Peer): void {
    const held = this.#held.get(peer);
    if (held === undefined) return;
    this.#held.delete(peer);
    if (this.#held.size === 0) {
      this.#timer?.cancel();
      this.#timer = undefined;
    }
    this.#deps.send(peer, held);
  }

  flushAll(): void {
    for (const peer of this.#held.keys()) this.flush(peer);
  }

  #hold(peer: Peer, added: Signatures): void {
    const held = this.#held.get(peer);
    if (held?.versionId === added.versionId && countOf(held) + countOf(added) <= this.#deps.maxCount()) {
      const [votes, checkpoints] = [held.votes.concat(added.votes), held.checkpoints.concat(added.checkpoints)];
      this.#held.set(peer, { ...held, votes, checkpoints });
    } else {
      this.flush(peer);
      this.#held.set(peer, added);
    }
  }
}

function countOf({ votes, checkpoints }: Signatures): number {
  return votes.length + checkpoints.reduce((sum, note) => sum + note.split('\n\u2014 ').length - 1, 0);
}
