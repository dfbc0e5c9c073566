import type { Writable } from 'node:stream';
import { readEvents } from '../../../client/follow/events.js';
import type { Http } from '../../../client/http/http.js';
import type { CombinedEvent } from './lab-schemas.js';

/** A reader with more unread data is dropped, so that it delays no other reader. A page then reloads its state. */
export const MAX_UNREAD_BYTES = 2 ** 20;

/** Reads one node's GET /events once, and copies it to any number of streams of GET /lab/events. */
export class SharedStream {
  readonly #sinks = new Set<Writable>();
  readonly #unused = new AbortController();
  #state: 'opening' | 'joined' | 'lost' = 'opening';

  /**
   * @param url the node's address in `LabNodes.listed`.
   * @param onUnused called when the last reader has left, which ends this stream.
   */
  constructor(
    private readonly url: string,
    http: Pick<Http, 'stream' | 'url'>,
    onUnused: () => void,
  ) {
    this.#unused.signal.addEventListener('abort', onUnused);
    this.#copy(http).catch(() => {
      this.#unused.abort();
      for (const sink of this.#sinks) sink.destroy();
    });
  }

  /** Writes the node's state to `sink`, and then its events. */
  add(sink: Writable): void {
    this.#sinks.add(sink);
    if (this.#state !== 'opening') sink.write(bytesOf({ url: this.url, kind: this.#state }));
  }

  remove(sink: Writable): void {
    if (this.#sinks.delete(sink) && this.#sinks.size === 0) this.#unused.abort();
  }

  async #copy(http: Pick<Http, 'stream' | 'url'>): Promise<void> {
    const events = readEvents(http, {
      signal: this.#unused.signal,
      isPatient: true,
      onOpen: () => this.#become('joined'),
      onBreak: () => this.#become('lost'),
    });
    for await (const { id, event } of events) this.#write({ url: this.url, kind: 'event', id, event });
  }

  #become(state: 'joined' | 'lost'): void {
    if (state !== this.#state) this.#write({ url: this.url, kind: state });
    this.#state = state;
  }

  #write(message: CombinedEvent): void {
    const bytes = bytesOf(message);
    for (const sink of this.#sinks) {
      if (sink.writableLength > MAX_UNREAD_BYTES) sink.destroy();
      else sink.write(bytes);
    }
  }
}

function bytesOf(message: CombinedEvent): Buffer {
  return Buffer.from(`data: ${JSON.stringify(message)}\n\n`);
}
