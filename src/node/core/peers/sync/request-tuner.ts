import type { Peer } from '../peer.js';
import { LIMITS } from '../protocol/wire.js';

const FIRST_TIMEOUT_MS = 2_000;
const MAX_TIMEOUT_MS = 64_000;
/** The first batch is small because the size of the blocks is not known yet. */
const FIRST_BATCH_BLOCKS = 4;
/** Maximum growth factor of the batch after a fast response. The largest batch is reached in a few round trips. */
const MAX_GROWTH = 8;
/**
 * A peer counts as far away if the round trip to it takes this long or longer. We request as many blocks from such a
 * peer as fit in one response, because with smaller batches the round trip would limit throughput.
 */
const FAR_MS = 50;
/** Batch limits for nearby peers. Smaller batches keep both the peer and this node busy. */
const MAX_BATCH_BLOCKS = 128;
const MAX_BATCH_BYTES = 1024 * 1024;

interface Tuning {
  readonly timeoutMs: number;
  readonly batchBlocks: number;
  /** Speed of the peer's last response, or undefined before the first one. */
  readonly bytesPerSecond?: number;
  /**
   * Duration of the peer's fastest response, used as an estimate of the round trip. Slower responses may include time
   * in which this node was too busy to read them.
   */
  readonly minMs: number;
}

const FIRST: Tuning = { timeoutMs: FIRST_TIMEOUT_MS, batchBlocks: FIRST_BATCH_BLOCKS, minMs: Infinity };

/** Adapts each peer's batch size and timeout to the speed of its responses. */
export class RequestTuner {
  readonly #tunings = new WeakMap<Peer, Tuning>();

  timeoutMs(peer: Peer): number {
    return this.#tuningOf(peer).timeoutMs;
  }

  batchBlocks(peer: Peer): number {
    return this.#tuningOf(peer).batchBlocks;
  }

  /** Returns the speed of the peer's last response, or undefined if there was none. */
  bytesPerSecond(peer: Peer): number | undefined {
    return this.#tuningOf(peer).bytesPerSecond;
  }

  /** Reports whether the peer timed out recently. Such a peer is used only if no other is available. */
  isSlow(peer: Peer): boolean {
    return this.timeoutMs(peer) > FIRST_TIMEOUT_MS;
  }

  /**
   * Records a response. A fast one increases the batch size and shortens the timeout. One that nearly timed out reduces
   * the batch size.
   */
  responded(peer: Peer, tookMs: number, sizes: readonly number[]): void {
    const { timeoutMs, batchBlocks, ...before } = this.#tuningOf(peer);
    const minMs = Math.min(before.minMs, tookMs);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const bytesPerSecond = (bytes / Math.max(1, tookMs)) * 1_000;
    if (tookMs <= timeoutMs / 2) {
      const isFar = minMs >= FAR_MS;
      const maxBytes = isFar ? LIMITS.blocksBytes : MAX_BATCH_BYTES;
      const maxBlocks = isFar ? LIMITS.blocksRequested : MAX_BATCH_BLOCKS;
      // Request no more blocks than fit in a response. The rest would be omitted, and requesting them again costs a
      // round trip.
      const fitting = Math.max(1, Math.floor((maxBytes * sizes.length) / bytes));
      // Grow only after a response to a batch of the current size, and only so far that the larger batch would still
      // arrive in time.
      const isOfThisSize = sizes.length === batchBlocks;
      const growth = isOfThisSize ? Math.min(MAX_GROWTH, timeoutMs / Math.max(1, tookMs)) : 1;
      this.#tunings.set(peer, {
        bytesPerSecond,
        minMs,
        timeoutMs: Math.max(FIRST_TIMEOUT_MS, Math.floor(timeoutMs * 0.85)),
        batchBlocks: Math.min(maxBlocks, Math.floor(batchBlocks * growth), fitting),
      });
    } else {
      const fewer = tookMs > timeoutMs * 0.75 ? Math.max(1, batchBlocks >> 1) : batchBlocks;
      this.#tunings.set(peer, { timeoutMs, batchBlocks: fewer, bytesPerSecond, minMs });
    }
  }

  /**
   * Records an empty response and reduces the batch size. The peer may lack just one of the requested blocks, so a
   * smaller batch may still get the others.
   */
  respondedEmpty(peer: Peer): void {
    const tuning = this.#tuningOf(peer);
    this.#tunings.set(peer, { ...tuning, batchBlocks: Math.max(1, tuning.batchBlocks >> 2) });
  }

  timedOut(peer: Peer): void {
    const { timeoutMs, batchBlocks, minMs } = this.#tuningOf(peer);
    this.#tunings.set(peer, {
      bytesPerSecond: 0,
      minMs,
      timeoutMs: Math.min(MAX_TIMEOUT_MS, timeoutMs * 2),
      batchBlocks: Math.max(1, batchBlocks >> 2),
    });
  }

  #tuningOf(peer: Peer): Tuning {
    return this.#tunings.get(peer) ?? FIRST;
  }
}
