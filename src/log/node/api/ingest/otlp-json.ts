import { MAX_DEPTH, skipSpace, unescapeUnicode, valueEnd } from '../../../common/records/json-scan.js';
import { checkRecordCount } from './limits.js';
import {
  MESSAGES,
  Verbatim,
  invalidOtlp,
  valueCounter,
  type Field,
  type Message,
  type MessageName,
} from './otlp-message.js';
import type { ByteText } from '../../../common/records/sent-record.js';

/** Fields of the specification that the node does not keep. */
const SKIPPED = new Set(['droppedAttributesCount', 'entityRefs', 'flags', 'schemaUrl']);
/** Far longer than any known name. Converting a name of 16 MiB would take a gigabyte. */
const MAX_NAME_CHARS = 100;
const MALFORMED = `its JSON is malformed, or nested more than ${MAX_DEPTH} levels deep`;

/** @throws HttpProblem 400 or 413 */
export function decodeOtlpJson(text: ByteText): unknown {
  if (text === '') return {};
  const start = skipSpace(text, 0);
  const end = valueEnd(text, start);
  if (end === undefined || skipSpace(text, end) < text.length) throw invalidOtlp(MALFORMED);
  return new JsonReader(text, start).message('Request');
}

/** Reads well-formed JSON along MESSAGES. Whatever does not fit is kept verbatim, so no name or number changes. */
class JsonReader {
  readonly #count = valueCounter();
  #records = 0;

  constructor(
    private readonly text: ByteText,
    private at: number,
  ) {}

  message(messageName: MessageName): Message | Verbatim {
    const start = this.at;
    if (this.text[start] !== '{') return new Verbatim(this.#next());
    const message: Message = {};
    this.#eachChild(() => this.#readField(messageName, message));
    const isPlainObject =
      messageName === 'AnyValue' &&
      (Object.keys(message).length > 1 || Object.values(message).some(hasUnknown) || hasUnknown(message));
    return isPlainObject ? new Verbatim(this.text.slice(start, this.at)) : message;
  }

  #readField(messageName: MessageName, message: Message): void {
    const written = stringOf(this.#next());
    this.at = skipSpace(this.text, skipSpace(this.text, this.at) + ':'.length);
    // The specification forbids names such as `log_records`, but ignoring them would lose the records.
    const name = written.slice(0, MAX_NAME_CHARS).replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
    const [, type, label] = Object.values(MESSAGES[messageName]).find(([known]) => known === name) ?? [];
    const first = this.text[this.at];
    if (type === undefined ? messageName !== 'AnyValue' && SKIPPED.has(name) : first === 'n') this.#next();
    else if (type !== undefined && label === 'repeated' && first === '[') {
      const items = (message[name] ??= []) as unknown[];
      this.#eachChild(() => items.push(this.#value(type)));
    } else if (type !== undefined && label === undefined && !(name in message)) message[name] = this.#value(type);
    else (message.unknown ??= []).push([written, new Verbatim(this.#next())]);
  }

  #value(type: Field[1]): unknown {
    if (typeof type === 'string' && type !== 'LogRecord') return this.message(type);
    const json = this.#next();
    if (type !== 'LogRecord') return json.startsWith('"') ? stringOf(json) : new Verbatim(json);
    checkRecordCount(++this.#records);
    return () => new JsonReader(json, 0).message(type);
  }

  /** Calls `read` at each item or field of the array or object that begins here, and moves past its end. */
  #eachChild(read: () => void): void {
    const { text } = this;
    do {
      this.at = skipSpace(text, this.at + 1);
      if (text[this.at] === '}' || text[this.at] === ']') break;
      this.#count();
      read();
      this.at = skipSpace(text, this.at);
    } while (text[this.at] === ',');
    this.at++;
  }

  #next(): ByteText {
    const start = this.at;
    this.at = valueEnd(this.text, start)!;
    return this.text.slice(start, this.at);
  }
}

function hasUnknown(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'unknown' in value;
}

function stringOf(json: ByteText): ByteText {
  try {
    return json.includes('\\') ? (JSON.parse(unescapeUnicode(json)) as ByteText) : json.slice(1, -1);
  } catch {
    throw invalidOtlp(MALFORMED);
  }
}
