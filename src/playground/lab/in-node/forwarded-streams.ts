import { finished, type Writable } from 'node:stream';
import { Injectable } from '@nestjs/common';
import { STREAM_HOST_HEADER, StreamSlots } from '../../../node/api/events/stream-slots.js';

/**
 * Applies a node's limits to the event streams that this node opens there for its callers. That node cannot always
 * tell the callers apart: it believes STREAM_HOST_HEADER only from its own machine.
 */
@Injectable()
export class ForwardedStreams {
  /** One entry for each node of the lab. */
  readonly #slots = new Map<string, StreamSlots>();
  /** A stream gets one listener, however many nodes are added while it is open. */
  readonly #watched = new WeakSet<Writable>();

  /**
   * Counts a stream from each of `urls` against `host`, until `sink` closes.
   * @returns the headers with which to open those streams.
   * @throws HttpProblem 503
   */
  admit(urls: readonly string[], host: string | undefined, sink: Writable): Record<string, string> {
    const all = [...new Set(urls)].map((url) => this.#slotsOf(url));
    for (const slots of all) slots.checkCapacity(host);
    for (const slots of all) slots.take(host, sink);
    // Unlike a `close` listener, this also runs if the caller has already left.
    if (!this.#watched.has(sink)) finished(sink, () => this.#slots.forEach((slots) => slots.leave(sink)));
    this.#watched.add(sink);
    return host === undefined ? {} : { [STREAM_HOST_HEADER]: host };
  }

  #slotsOf(url: string): StreamSlots {
    const slots = this.#slots.get(url) ?? new StreamSlots();
    this.#slots.set(url, slots);
    return slots;
  }
}
