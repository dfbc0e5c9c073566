import type { Clock, Timer } from '../../../node/base/common/time/clock.js';
import type { Channel, ChannelEvents } from '../../../node/core/peers/sessions/channel.js';

/** Maximum bytes queued in each direction. Beyond this, the sender has to wait. */
const MAX_HELD_BYTES = 8 * 1024 * 1024;

interface Held {
  readonly bytes: Uint8Array;
  readonly dueMs: number;
}

/** Queue for one direction. It forwards each message when it is due, in order of arrival. */
class DelayQueue {
  readonly #held: Held[] = [];
  #timer: Timer | undefined;
  #bytes = 0;
  #isPaused = false;

  constructor(
    private readonly clock: Clock,
    private readonly forward: (bytes: Uint8Array) => void,
  ) {}

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(bytes: Uint8Array, delayMs: number): void {
    const dueMs = Math.max(this.clock.monotonicMs() + delayMs, this.#held.at(-1)?.dueMs ?? 0);
    this.#held.push({ bytes, dueMs });
    this.#bytes += bytes.length;
    this.#wait();
  }

  pause(): void {
    this.#isPaused = true;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  resume(): void {
    this.#isPaused = false;
    this.#wait();
  }

  flush(): void {
    while (!this.isEmpty) this.#next();
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  clear(): void {
    this.#held.length = 0;
    this.#bytes = 0;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #next(): void {
    const { bytes } = this.#held.shift()!;
    this.#bytes -= bytes.length;
    this.forward(bytes);
  }

  #wait(): void {
    if (this.#timer !== undefined || this.#isPaused || this.isEmpty) return;
    this.#timer = this.clock.after(Math.max(0, this.#held[0]!.dueMs - this.clock.monotonicMs()), () => {
      this.#timer = undefined;
      const nowMs = this.clock.monotonicMs();
      while (!this.#isPaused && !this.isEmpty && this.#held[0]!.dueMs <= nowMs) this.#next();
      this.#wait();
    });
  }
}

/**
 * A channel that can delay messages in both directions while preserving their order. Without a delay it passes
 * everything straight to the inner channel.
 */
export class DelayedChannel implements Channel {
  #nodeId: string | undefined;
  readonly #sending: DelayQueue;
  readonly #receiving: DelayQueue;
  #events: ChannelEvents | undefined;
  /**
   * Whether the sender has been told to wait because the send queue is full. `#isBlocked` tracks the same for the inner
   * channel.
   */
  #isFull = false;
  #isBlocked = false;
  #isPaused = false;
  /** Whether the receive queue is so full that the inner channel has been paused. */
  #isOverfull = false;

  /**
   * @param delayOf returns the delay in milliseconds for the next message to or from the peer `nodeId`. It is called
   * for every message.
   */
  constructor(
    private readonly inner: Channel,
    clock: Clock,
    private readonly delayOf: (nodeId: string) => number,
  ) {
    this.#sending = new DelayQueue(clock, (bytes) => this.#sendNow(bytes));
    this.#receiving = new DelayQueue(clock, (bytes) => this.#deliver(bytes));
  }

  get remoteHost(): string {
    return this.inner.remoteHost;
  }

  get provenNodeId(): string | undefined {
    return this.inner.provenNodeId;
  }

  get receivedBytes(): number | undefined {
    return this.inner.receivedBytes;
  }

  widen(maxBytes: number): void {
    this.inner.widen?.(maxBytes);
  }

  named(nodeId: string): void {
    this.#nodeId = nodeId;
  }

  open(events: ChannelEvents): void {
    this.#events = events;
    this.inner.open({
      message: (bytes) => this.#received(bytes),
      drained: () => {
        this.#isBlocked = false;
        if (!this.#isFull) events.drained();
      },
      closed: (reason) => {
        this.#sending.clear();
        this.#receiving.flush();
        events.closed(reason);
      },
    });
  }

  send(bytes: Uint8Array): boolean {
    const delayMs = this.#delayMs();
    if (delayMs === 0 && this.#sending.isEmpty) return this.inner.send(bytes);
    this.#sending.add(bytes, delayMs);
    this.#isFull ||= this.#sending.bytes > MAX_HELD_BYTES;
    return !this.#isFull;
  }

  pause(): void {
    this.#isPaused = true;
    this.#receiving.pause();
    this.inner.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#receiving.resume();
    if (!this.#isOverfull) this.inner.resume();
  }

  close(): void {
    this.#sending.flush();
    this.#receiving.clear();
    this.inner.close();
  }

  #delayMs(): number {
    return this.#nodeId === undefined ? 0 : this.delayOf(this.#nodeId);
  }

  #sendNow(bytes: Uint8Array): void {
    this.#isBlocked = !this.inner.send(bytes);
    if (!this.#isFull || this.#sending.bytes > MAX_HELD_BYTES) return;
    this.#isFull = false;
    if (!this.#isBlocked) this.#events?.drained();
  }

  #received(bytes: Uint8Array): void {
    const delayMs = this.#delayMs();
    if (delayMs === 0 && this.#receiving.isEmpty) return this.#events!.message(bytes);
    this.#receiving.add(bytes, delayMs);
    if (this.#isOverfull || this.#receiving.bytes <= MAX_HELD_BYTES) return;
    this.#isOverfull = true;
    this.inner.pause();
  }

  #deliver(bytes: Uint8Array): void {
    if (this.#isOverfull && this.#receiving.bytes <= MAX_HELD_BYTES) {
      this.#isOverfull = false;
      if (!this.#isPaused) this.inner.resume();
    }
    this.#events?.message(bytes);
  }
}
