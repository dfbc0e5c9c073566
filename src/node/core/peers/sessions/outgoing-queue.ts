import type { Channel } from './channel.js';

/**
 * The unsent messages of a session. The urgent lane (announcements, pings, requests) is sent ahead of the bulk lane
 * (blocks, headers). If a slow reader makes the queue overflow, the session ends, so memory per peer stays bounded.
 */
export class OutgoingQueue {
  readonly #lanes: [Uint8Array[], Uint8Array[]] = [[], []];
  #bytes = 0;
  #blocked = false;

  constructor(
    private readonly channel: Pick<Channel, 'send'>,
    private readonly limitBytes: number,
    private readonly limitMessages: number,
  ) {}

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the channel is currently applying backpressure. */
  get isBlocked(): boolean {
    return this.#blocked;
  }

  /**
   * Queues a message and sends as much as the channel accepts. Returns false, without queueing, if the queue is full.
   */
  push(bytes: Uint8Array, bulk: boolean): boolean {
    const [urgent, later] = this.#lanes;
    if (this.#bytes + bytes.length > this.limitBytes || urgent.length + later.length >= this.limitMessages)
      return false;
    (bulk ? later : urgent).push(bytes);
    this.#bytes += bytes.length;
    if (!this.#blocked) this.#flush();
    return true;
  }

  drained(): void {
    this.#blocked = false;
    this.#flush();
  }

  /** Discards all unsent messages. */
  clear(): void {
    for (const lane of this.#lanes) lane.length = 0;
    this.#bytes = 0;
  }

  #flush(): void {
    for (const lane of this.#lanes) {
      while (lane.length > 0 && !this.#blocked) {
        const bytes = lane.shift()!;
        this.#bytes -= bytes.length;
        this.#blocked = !this.channel.send(bytes);
      }
    }
  }
}

/**
 * Limits the total size of all sessions' queues. When the limit is exceeded, the session with the largest queue is
 * ended.
 */
export class OutgoingMemory {
  readonly #queues = new Map<OutgoingQueue, () => void>();

  constructor(private readonly limitBytes: number) {}

  /** @param end ends the session, which removes the queue. */
  add(queue: OutgoingQueue, end: () => void): void {
    this.#queues.set(queue, end);
  }

  remove(queue: OutgoingQueue): void {
    this.#queues.delete(queue);
  }

  enforceLimit(): void {
    let total = 0;
    let largest: OutgoingQueue | undefined;
    for (const queue of this.#queues.keys()) {
      total += queue.bytes;
      if (queue.bytes > (largest?.bytes ?? 0)) largest = queue;
    }
    if (total > this.limitBytes) this.#queues.get(largest!)!();
  }
}
