/** The fields that every event has. Other fields are passed to clients unchanged. */
interface Event {
  readonly type: string;
  readonly atMs: number;
}

interface BufferedEvent {
  readonly event: Event;
  /** The serialised event without its id. Computed when the first stream needs it. */
  text?: string;
}

/** A ring buffer of the most recent events, numbered from 1. A stream resumes from the number of its last event. */
export class EventRing {
  readonly #events: BufferedEvent[] = [];
  #last = 0;

  /** @param bootId identifies this run of the node, because numbering restarts with each run. */
  constructor(
    private readonly size: number,
    private readonly bootId: () => string,
  ) {}

  /** Number of the newest event, or 0 if there is none yet. */
  get last(): number {
    return this.#last;
  }

  /** Number of the oldest event still in the buffer. */
  get first(): number {
    return Math.max(1, this.#last - this.size + 1);
  }

  add(event: Event): void {
    this.#last += 1;
    this.#events[this.#last % this.size] = { event };
  }

  /** Returns the id of the event with this number: `<bootId>-<number>`. */
  idOf(number: number): string {
    return `${this.bootId()}-${number}`;
  }

  /** Returns the event number in `id` if all later events are still buffered, and undefined otherwise. */
  resume(id: string): number | undefined {
    const [, boot, digits] = /^([0-9a-z]+)-(0|[1-9]\d{0,14})$/.exec(id) ?? [];
    const number = Number(digits);
    return boot === this.bootId() && number <= this.#last && number + 1 >= this.first ? number : undefined;
  }

  /**
   * Serialises the events after event `number`: roughly `maxChars` characters, but at least one event if there is any.
   * @returns the text and the number of the last event in it.
   */
  textAfter(number: number, maxChars: number): { readonly text: string; readonly last: number } {
    let [text, last] = ['', number];
    while (last < this.#last && text.length < maxChars) {
      last += 1;
      const buffered = this.#events[last % this.size]!;
      text += `id: ${this.idOf(last)}\n${(buffered.text ??= textOf(buffered.event))}`;
    }
    return { text, last };
  }
}

/**
 * Formats an event as a server-sent event without an id. JSON.stringify emits no line breaks, so one data line is
 * enough.
 */
export function textOf(event: Event): string {
  return `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`;
}
