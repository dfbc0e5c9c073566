const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const BYTE_ORDER_MARK = '\uFEFF';
/**
 * Extra buffer space for a byte order mark (3 bytes) and a carriage return, which do not count towards a line's length
 * limit.
 */
const MAX_FRAMING_BYTES = 4;

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** One line of input without its line ending. Numbers start at 1. */
export type Line =
  | { readonly kind: 'text'; readonly number: number; readonly text: string }
  | { readonly kind: 'empty' | 'too-long' | 'invalid-utf8'; readonly number: number };

/**
 * Splits bytes at LF or CRLF and drops a leading byte order mark. The splitter buffers at most one line of the allowed
 * length.
 */
export class LineSplitter {
  readonly #pending: Buffer;
  #length = 0;
  #number = 1;
  /** Whether the current line was reported as too long, so that its remainder is being discarded. */
  #isDiscarding = false;

  constructor(private readonly maxBytes: number) {
    this.#pending = Buffer.alloc(maxBytes + MAX_FRAMING_BYTES);
  }

  get hasPartialLine(): boolean {
    return this.#length > 0;
  }

  /**
   * Yields the lines that this chunk completes. An overlong line is reported as soon as it exceeds the limit, because
   * its end may never arrive.
   */
  *push(chunk: Buffer): Generator<Line> {
    for (let start = 0; start < chunk.length;) {
      const feed = chunk.indexOf(LINE_FEED, start);
      const end = feed < 0 ? chunk.length : feed;
      if (!this.#isDiscarding && this.#length + end - start > this.#pending.length) {
        this.#isDiscarding = true;
        this.#length = 0;
        yield { kind: 'too-long', number: this.#number };
      }
      if (!this.#isDiscarding) this.#length += chunk.copy(this.#pending, this.#length, start, end);
      if (feed < 0) return;
      if (!this.#isDiscarding) yield this.#take();
      this.#isDiscarding = false;
      this.#number++;
      start = feed + 1;
    }
  }

  /** Yields the last line if it has no line feed. */
  *end(): Generator<Line> {
    if (this.hasPartialLine) yield this.#take();
  }

  #take(): Line {
    const number = this.#number;
    const end = this.#pending[this.#length - 1] === CARRIAGE_RETURN ? this.#length - 1 : this.#length;
    this.#length = 0;
    let text: string;
    try {
      text = utf8.decode(this.#pending.subarray(0, end));
    } catch {
      return { kind: 'invalid-utf8', number };
    }
    if (number === 1 && text.startsWith(BYTE_ORDER_MARK)) text = text.slice(1);
    if (text === '') return { kind: 'empty', number };
    return Buffer.byteLength(text) > this.maxBytes ? { kind: 'too-long', number } : { kind: 'text', number, text };
  }
}
