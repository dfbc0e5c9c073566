import { setImmediate } from 'node:timers';
import type { Writable } from 'node:stream';
import { every, type Clock, type Timer } from '../../base/common/time/clock.js';
import type { EventRing } from './event-ring.js';

/**
 * Interval between keep-alives. A keep-alive is an empty server-sent comment line that shows both sides that the
 * connection is alive.
 */
export const KEEP_ALIVE_MS = 15_000;
export const KEEP_ALIVE = ':\n\n';
/** Approximate size of one write. Unread events wait in the ring, not in a per-client buffer. */
const WRITE_CHARS = 65_536;
/**
 * Once this many events are waiting to be written, they are flushed immediately. A flush normally waits for the next
 * event-loop iteration, but by then newer events could have overwritten them in the ring buffer.
 */
const MAX_UNWRITTEN = 50;

/** Counters that the streams update. */
export interface StreamMeter {
  /** Counts events written to a stream. */
  sent(events: number): void;
  /** Counts a stream that was closed because its client did not read. */
  dropped(): void;
}

export interface StreamStart {
  readonly sink: Writable;
  /** Text that is written before any event. */
  readonly head: string;
  /** Number of the last event that the client has. */
  readonly number: number;
}

interface Stream {
  readonly sink: Writable;
  /** Number of the last event written. */
  sent: number;
  /** Whether the sink has to drain before more is written. */
  isFull: boolean;
  /** Whether the sink has been full since the last keep-alive. */
  isLate: boolean;
}

/**
 * The open event streams. Each stream is only a cursor into the ring and advances as fast as its client reads, so a
 * slow client uses no extra memory and delays no other client. A stream is dropped if its next event has left the ring,
 * or if its client reads nothing between two keep-alives. Nest's @Sse() is not used because it keeps a queue per client
 * and writes each event separately.
 */
export class EventStreams {
  readonly #open = new Set<Stream>();
  #keepAlive: Timer | undefined;
  #isFlushDue = false;
  /** Number of the newest event at the time of the last flush. */
  #flushed = 0;

  constructor(
    private readonly ring: EventRing,
    private readonly clock: Clock,
    private readonly meter: StreamMeter,
  ) {}

  get size(): number {
    return this.#open.size;
  }

  /** Opens a stream. Writes the head, then every event after `number`, for as long as the client reads. */
  open({ sink, head, number }: StreamStart): void {
    const stream: Stream = { sink, sent: number, isFull: false, isLate: false };
    this.#open.add(stream);
    this.#keepAlive ??= every(this.clock, KEEP_ALIVE_MS, () => this.#sendKeepAlives());
    sink.on('drain', () => {
      stream.isFull = stream.isLate = false;
      this.#write(stream);
    });
    sink.once('close', () => this.#forget(stream));
    sink.on('error', () => this.#forget(stream));
    this.#put(stream, head);
    if (!stream.isFull) this.#write(stream);
  }

  /**
   * Signals that the ring has a new event. Events from one event-loop iteration are combined into one write per stream.
   */
  notify(): void {
    if (this.#open.size === 0) return;
    if (this.ring.last - this.#flushed >= MAX_UNWRITTEN) this.#flush();
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    setImmediate(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  end(): void {
    for (const stream of this.#open) {
      if (stream.isFull) stream.sink.destroy();
      else stream.sink.end();
      this.#forget(stream);
    }
  }

  #flush(): void {
    this.#flushed = this.ring.last;
    for (const stream of this.#open) this.#write(stream);
  }

  #write(stream: Stream): void {
    if (stream.sent + 1 < this.ring.first) return this.#drop(stream);
    while (!stream.isFull && stream.sent < this.ring.last) {
      const { text, last } = this.ring.textAfter(stream.sent, WRITE_CHARS);
      this.meter.sent(last - stream.sent);
      stream.sent = last;
      this.#put(stream, text);
    }
  }

  #put(stream: Stream, text: string): void {
    stream.isFull = !stream.sink.write(text);
  }

  #sendKeepAlives(): void {
    for (const stream of this.#open) {
      if (stream.isLate) this.#drop(stream);
      else if (stream.isFull) stream.isLate = true;
      else this.#put(stream, KEEP_ALIVE);
    }
  }

  #drop(stream: Stream): void {
    this.meter.dropped();
    this.#forget(stream);
    stream.sink.destroy();
  }

  #forget(stream: Stream): void {
    this.#open.delete(stream);
    if (this.#open.size > 0) return;
    this.#keepAlive?.cancel();
    this.#keepAlive = undefined;
  }
}
