import { isJson } from '../text/json-text.js';

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const BYTE_ORDER_MARK = '\uFEFF';
/**
 * Extra buffer space for a byte order mark (3 bytes) and a carriage return, which do not count towards a line's length
 * limit.
 */
const MAX_FRAMING_BYTES = 4;

// These patterns match bytes that were read as Latin-1.
const UTF16_MARK = /^(\xff\xfe|\xfe\xff)/;
/** Every second byte is zero at the start of the line or in all of a short line, or the line ends with a two-byte CR. */
// oxlint-disable-next-line no-control-regex
const UTF16_TEXT = /^([\t -~]\0){4}|^([\t -~]\0)+[ -~]\0$|(^|\0)\r\0$/;

/** The advice for a sender whose input is not made of UTF-8 lines. */
export const FORMAT_ADVICE = {
  utf16: 'is UTF-16: convert it with `iconv -f UTF-16 -t UTF-8`',
  'cr-endings': "has CR line endings: convert them with `tr '\\r' '\\n'`",
} as const;

/** For refusing input that must be UTF-8. Unmarked UTF-16 would pass as UTF-8 with a zero byte beside every letter. */
export function startsLikeUtf16(bytes: Buffer): boolean {
  return UTF16_MARK.test(bytes.toString('latin1', 0, 2)) || (bytes[0] === 0) !== (bytes[1] === 0);
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** One line of input without its line ending. Numbers start at 1. */
export type Line =
  | { readonly kind: 'text'; readonly number: number; readonly text: string }
  | { readonly kind: 'invalid-utf8'; readonly number: number; readonly bytes: Buffer }
  | { readonly kind: keyof typeof FORMAT_ADVICE; readonly number: number; readonly bytes?: Buffer }
  | { readonly kind: 'empty' | 'too-long'; readonly number: number };

/**
 * Splits bytes at LF or CRLF, and buffers at most one line of the allowed length. At the start of each line it drops
 * zero bytes, which log rotation leaves, and a byte order mark, which joined files have.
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
      if (this.#length === 0) while (chunk[start] === 0) start++;
      const feed = chunk.indexOf(LINE_FEED, start);
      const end = feed < 0 ? chunk.length : feed;
      if (!this.#isDiscarding && this.#length + end - start > this.#pending.length) {
        this.#isDiscarding = true;
        chunk.copy(this.#pending, this.#length, start, end);
        this.#length = 0;
        yield { kind: this.#foreignFormat(this.#pending, false) ?? 'too-long', number: this.#number };
      }
      if (!this.#isDiscarding) this.#length += chunk.copy(this.#pending, this.#length, start, end);
      if (feed < 0) return;
      if (!this.#isDiscarding) yield this.#take(true);
      this.#isDiscarding = false;
      this.#number++;
      start = feed + 1;
    }
  }

  /** Yields the last line if it has no line feed. */
  *end(): Generator<Line> {
    if (this.hasPartialLine) yield this.#take(false);
  }

  #take(hasLineFeed: boolean): Line {
    const number = this.#number;
    const end = this.#pending[this.#length - 1] === CARRIAGE_RETURN ? this.#length - 1 : this.#length;
    const bytes = this.#pending.subarray(0, end);
    this.#length = 0;
    const format = this.#foreignFormat(bytes, hasLineFeed);
    if (format !== undefined) return { kind: format, number, bytes: Buffer.from(bytes) };
    let text: string;
    try {
      text = utf8.decode(bytes);
    } catch {
      return { kind: 'invalid-utf8', number, bytes: Buffer.from(bytes) };
    }
    if (text.startsWith(BYTE_ORDER_MARK)) text = text.slice(1);
    if (text === '') return { kind: 'empty', number };
    return Buffer.byteLength(text) > this.maxBytes ? { kind: 'too-long', number } : { kind: 'text', number, text };
  }

  #foreignFormat(bytes: Buffer, hasLineFeed: boolean): keyof typeof FORMAT_ADVICE | undefined {
    const isFirst = this.#number === 1;
    if (!isFirst && !bytes.includes(0)) return undefined;
    const raw = bytes.toString('latin1');
    if (UTF16_MARK.test(raw) || UTF16_TEXT.test(raw)) return 'utf16';
    // In input that has line feeds, a CR is part of its line, as in a progress bar.
    return isFirst && !hasLineFeed && /\r[^\r]/.test(raw) && !isJson(raw) ? 'cr-endings' : undefined;
  }
}

export function* splitLines(input: Buffer, maxBytes: number): Generator<Line> {
  const splitter = new LineSplitter(maxBytes);
  yield* splitter.push(input);
  yield* splitter.end();
}
