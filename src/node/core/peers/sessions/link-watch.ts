import type { Clock } from '../../../base/common/time/clock.js';
import type { Channel } from './channel.js';

/** A link that carries less than this (64 kbit/s) counts as silent. */
const MOVING_BYTES_PER_SECOND = 8 * 1024;
/**
 * Messages smaller than this (pings, announcements, entries) do not count as progress, because a peer may keep sending
 * them while it withholds a response.
 */
const LARGE_BYTES = 32 * 1024;
/** A session's share of the slowest supported link, if four sessions use that link. */
const SHARED_BYTES_PER_SECOND = MOVING_BYTES_PER_SECOND / 4;
/**
 * Upper limit on the wait for a response, even while data is arriving. The largest block takes this long at 64 kbit/s.
 */
export const MAX_ANSWER_MS = 130_000;

/** Counts the bytes received on a channel, including those of a message that is still arriving. */
export class Incoming {
  #largeBytes = 0;
  /** The value of `bytes` when the most recent message finished arriving. */
  #beforeNext: number;

  constructor(private readonly channel: Channel) {
    this.#beforeNext = this.bytes;
  }

  /** All bytes received on the connection. Any increase shows that the peer is alive. */
  get bytes(): number {
    return this.channel.receivedBytes ?? 0;
  }

  /** Bytes of large messages, including a message that is still arriving. */
  get largeBytes(): number {
    return this.#largeBytes + this.partialBytes;
  }

  /** Bytes received since the last complete message. */
  get partialBytes(): number {
    return Math.max(0, this.bytes - this.#beforeNext);
  }

  messageReceived(bytes: number): void {
    if (bytes >= LARGE_BYTES) this.#largeBytes += bytes;
    this.#beforeNext = this.bytes;
  }
}

/**
 * Distinguishes a slow link from a silent peer by measuring the throughput since this object was created. A timeout
 * alone cannot, because at 1 Mbit/s a 1 MiB block takes 8 s even though the peer is sending at full speed. If the
 * transport reports no byte counts, every peer that has not responded counts as silent.
 */
export class LinkWatch {
  readonly #startMs: number;
  readonly #startBytes: number;
  #lapMs: number;
  #lapBytes: number;

  constructor(
    private readonly incoming: Incoming,
    private readonly clock: Clock,
  ) {
    this.#startMs = this.#lapMs = clock.monotonicMs();
    this.#startBytes = this.#lapBytes = incoming.largeBytes;
  }

  /** The average throughput of large messages since the watch started. */
  get bytesPerSecond(): number {
    return rate(this.incoming.largeBytes - this.#startBytes, this.clock.monotonicMs() - this.#startMs);
  }

  /** Whether large messages have been arriving at the minimum rate since the watch started. */
  get isMoving(): boolean {
    return this.bytesPerSecond >= MOVING_BYTES_PER_SECOND;
  }

  /** Like `isMoving`, but measured since the previous call. */
  lap(): boolean {
    const [nowMs, bytes] = [this.clock.monotonicMs(), this.incoming.largeBytes];
    const isMoving = rate(bytes - this.#lapBytes, nowMs - this.#lapMs) >= MOVING_BYTES_PER_SECOND;
    [this.#lapMs, this.#lapBytes] = [nowMs, bytes];
    return isMoving;
  }
}

/**
 * Estimates whether the slowest supported link would still be carrying a session's messages. The real queues cannot be
 * measured, because they are in the kernel, in routers and in the peer. The estimate may be far too long, but is never
 * too short for a supported link.
 */
export class LinkLoad {
  #busyUntilMs = -Infinity;

  constructor(private readonly clock: Clock) {}

  get isBusy(): boolean {
    return this.clock.monotonicMs() < this.#busyUntilMs;
  }

  /** Counts a message in either direction. One that takes under a second does not make an idle link busy. */
  add(bytes: number): void {
    const nowMs = this.clock.monotonicMs();
    const startMs = Math.max(this.#busyUntilMs, nowMs - 1_000);
    this.#busyUntilMs = Math.min(startMs + (bytes / SHARED_BYTES_PER_SECOND) * 1_000, nowMs + MAX_ANSWER_MS);
  }
}

function rate(bytes: number, ms: number): number {
  return ms <= 0 ? 0 : (bytes / ms) * 1_000;
}
