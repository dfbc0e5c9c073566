import type { Writable } from 'node:stream';
import { Inject, Injectable } from '@nestjs/common';
import type { Clock } from '../../base/common/time/clock.js';
import type { Service } from '../../base/common/lifecycle.js';
import { tryAgainLater } from '../../base/common/http/http-problem.js';
import type { Random } from '../../base/common/random.js';
import { CLOCK, RANDOM } from '../../base/common/injection-keys.js';
import { EventRing, textOf } from './event-ring.js';
import type { FeedEvent } from './event-schemas.js';
import { EventStreams } from './event-streams.js';
import { EventsMetrics } from './events.metrics.js';
import { RETRY_AFTER_SECONDS, StreamSlots } from './stream-slots.js';

/** Number of events that a client can miss and still resume without reloading all state. */
export const RING_EVENTS = 1_000;
/** Delay before a browser reconnects after losing the connection. */
const RETRY_MS = 1_000;

/** An event without its timestamp, which the feed adds. */
type Untimed<E> = E extends unknown ? Omit<E, 'atMs'> : never;
export type EmittedEvent = Untimed<Exclude<FeedEvent, { type: 'reset' }>>;

/** Publishes this node's activity as numbered events to the clients of GET /events. */
@Injectable()
export class EventFeed implements Service {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #ring = new EventRing(RING_EVENTS, () => this.#bootId);
  readonly #streams: EventStreams;
  readonly #slots = new StreamSlots();
  #boot: string | undefined;
  #isEnded = false;

  constructor(@Inject(CLOCK) clock: Clock, @Inject(RANDOM) random: Random, metrics: EventsMetrics) {
    this.#clock = clock;
    this.#random = random;
    this.#streams = new EventStreams(this.#ring, clock, metrics);
    metrics.watch(() => this.#streams.size);
  }

  stop(): void {
    this.#isEnded = true;
    this.#streams.end();
  }

  /** Id of the newest event. Any state read from this node afterwards is at least as recent as that event. */
  get lastId(): string {
    return this.#ring.idOf(this.#ring.last);
  }

  emit(event: EmittedEvent): void {
    this.#ring.add({ ...event, atMs: this.#clock.nowMs() });
    this.#streams.notify();
  }

  /**
   * Checks that there is capacity for another stream.
   * @param host the client's host, as returned by streamHostOf().
   * @throws HttpProblem 503 if no stream is available to this host, or the node is shutting down.
   */
  checkCapacity(host: string | undefined): void {
    if (this.#isEnded) throw tryAgainLater(503, 'shutting-down', 'the node is shutting down', RETRY_AFTER_SECONDS);
    this.#slots.checkCapacity(host);
  }

  /**
   * Writes events to `sink` until it closes or its client stops reading. Call `checkCapacity` first.
   * @param host the client's host, as returned by streamHostOf().
   * @param lastId id of the last event that the client received. The stream resumes after that event, or starts with a
   * `reset` if the missed events are no longer buffered. If undefined, only future events are sent.
   */
  open(sink: Writable, host: string | undefined, lastId: string | undefined): void {
    this.#slots.take(host, sink);
    sink.once('close', () => this.#slots.leave(sink));
    const retry = `retry: ${RETRY_MS}\n`;
    const present = `id: ${this.lastId}\n`;
    const resumed = lastId === undefined ? undefined : this.#ring.resume(lastId);
    if (resumed !== undefined) return this.#streams.open({ sink, head: `${retry}\n`, number: resumed });
    const reset = { type: 'reset', atMs: this.#clock.nowMs(), id: this.lastId } satisfies FeedEvent;
    // Always send the current id. A server-sent message with an id but no data triggers no event in the client. The
    // client still remembers the id, so it can resume even if it disconnects before the first event.
    const head = lastId === undefined ? '\n' : textOf(reset);
    this.#streams.open({ sink, head: retry + present + head, number: this.#ring.last });
  }

  /**
   * The random prefix of event ids that identifies this run of the node. It is generated lazily, so that the feed
   * consumes no random numbers in simulations, which have no event clients.
   */
  get #bootId(): string {
    return (this.#boot ??= Buffer.from(this.#random.bytes(6)).toString('hex'));
  }
}
