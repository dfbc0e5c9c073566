// A node that has just started may lack the whole chain, and on a slow link its headers take minutes. Until the node has
// caught up once, arriving bytes therefore count as a reason to wait, although they prove nothing yet. That ends after a
// fixed total time for all peers, because bytes and headers are cheap, and nobody can pay through a node that waits.
import { every, type Clock, type Timer } from '../../../base/common/time/clock.js';
import type { ChainService } from '../../chain/chain.service.js';
import type { Peer } from '../peer.js';

export const STARTUP_GRACE_MS = 10 * 60 * 1000;
const SAMPLE_MS = 1_000;
/** Bridges the gap between two messages, and the pauses of a real link. */
const PAUSE_MS = 8_000;

export class StartupGrace {
  #leftMs = STARTUP_GRACE_MS;
  /** The connected peers that claim more work, each with the time until which it counts as sending. */
  readonly #ahead = new Map<Peer, number>();
  #timer: Timer | undefined;

  constructor(
    private readonly chain: ChainService,
    private readonly clock: Clock,
    private readonly isWorthwhile: (peer: Peer) => boolean,
    private readonly onSample: () => void,
  ) {}

  /** The peers from which the node is receiving a heavier chain. There are none once the first sync is over. */
  get senders(): Peer[] {
    const nowMs = this.clock.monotonicMs();
    return [...this.#ahead].flatMap(([peer, untilMs]) => (nowMs < untilMs && this.#isAhead(peer) ? peer : []));
  }

  consider(peer: Peer): void {
    if (this.#leftMs <= 0) return;
    if (this.#isAhead(peer)) {
      if (!this.#ahead.has(peer)) this.#ahead.set(peer, -Infinity);
      this.#timer ??= every(this.clock, SAMPLE_MS, () => this.#sample());
    } else if (this.#ahead.size === 0) {
      // Two new nodes agree on the genesis, and may both lack the chain.
      const { hash, height } = this.chain.tip;
      if (peer.tip.hash === hash && height > 0) this.end();
    }
  }

  end(): void {
    this.#leftMs = 0;
    this.#ahead.clear();
    this.update();
  }

  /** Forgets the peers that are no longer ahead. */
  update(): void {
    for (const peer of this.#ahead.keys()) {
      if (this.#isAhead(peer)) continue;
      this.#ahead.delete(peer);
      this.consider(peer);
    }
    if (this.#ahead.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #sample(): void {
    for (const peer of this.#ahead.keys()) {
      if (peer.session.isReceiving) this.#ahead.set(peer, this.clock.monotonicMs() + PAUSE_MS);
    }
    if (this.senders.length > 0) this.#leftMs -= SAMPLE_MS;
    if (this.#leftMs <= 0) this.end();
    this.onSample();
  }

  #isAhead(peer: Peer): boolean {
    return peer.tip.chainWork > this.chain.tip.chainWork && this.isWorthwhile(peer);
  }
}
