// Decides which stored lines `erase` selects.
import { isUtf8 } from 'node:buffer';
import { keysOf } from '../../consensus/history/keys.js';
import type { PrivateRecord } from '../../common/private-record.js';
import { recordOf } from './scan-files.js';

/** Bounds the work for a text that was made to unescape into ever new escapes. */
const MAX_NESTING = 16;
const JSON_ESCAPE = /\\(?:u[0-9a-fA-F]{4}|["\\/bfnrt])/g;
/** Bytes as URLs, C and web servers' logs escape them. */
const BYTE_ESCAPES = /(?:(?:%|\\x)[0-9a-fA-F]{2}|\\[0-3][0-7]{2}){1,4096}/g;
const XML_ESCAPE = /&(?:#(\d{1,6}|x[0-9a-fA-F]{1,5})|(amp|apos|gt|lt|quot));/g;
const XML_NAMES: Readonly<Record<string, string>> = { amp: '&', apos: "'", gt: '>', lt: '<', quot: '"' };
/** How the node writes the byte values of an OTLP record. */
const OTLP_BYTES = /\{"base64":"([\w+/=-]*)"\}/g;

export interface Selectors {
  readonly containing?: string;
  readonly ignoreCase?: boolean;
  readonly key?: string;
  readonly hashes?: ReadonlySet<string> | undefined;
}

/** A record, or what is legible of a damaged line, which has no hash. */
export interface Legible extends Pick<PrivateRecord, 'keys' | 'text'> {
  readonly base64?: string | undefined;
  readonly hash?: string;
}

export function legiblePart(bytes: Buffer): Legible {
  // An editor may have added a byte order mark or a carriage return.
  const record = recordOf({ bytes }) ?? recordOf({ bytes: Buffer.from(bytes.toString().trim()) });
  if (record !== undefined) return record;
  const line = bytes.toString();
  const keyField = /"key":.{1,16384}?(?=,"run":)/s.exec(line)?.[0];
  return {
    keys: keysOf(`{${keyField ?? ''}}`),
    text: line.replace(/^\{"salt":"\w+","author":"[^"]*"(?:,"key":[^\0]*?,"line":")?/, ''),
    base64: /"base64","line":"([\w+/]*)/.exec(line)?.[1],
  };
}

export function isSelected({ keys, hash, text, base64 }: Legible, selectors: Selectors): boolean {
  const { containing, ignoreCase, key, hashes } = selectors;
  if (key !== undefined && !keys.includes(key)) return false;
  if (hashes !== undefined && (hash === undefined || !hashes.has(hash))) return false;
  if (containing === undefined) return true;
  const fold = (value: string): string => (ignoreCase ? value.toUpperCase() : value).normalize();
  const wanted = fold(containing);
  const encoded = [base64 ?? [], Array.from(text.matchAll(OTLP_BYTES), ([, value = '']) => value)].flat();
  const binaries = encoded.map((value) => Buffer.from(value, 'base64'));
  const texts = [text, ...binaries.flatMap((binary) => [binary.toString(), binary.toString('latin1')])];
  return texts.some((one) => readingsOf(one).some((reading) => fold(reading).includes(wanted)));
}

/** Yields the text at each level of unescaping. It parses nothing, because JSON may be cut off or follow a prefix. */
function* readingsOf(text: string): Generator<string> {
  for (let level = 0; level < MAX_NESTING; level++) {
    yield text;
    const decoded = decodeXml(decodeBytes(text));
    if (decoded !== text) yield decoded;
    if (text.includes('+')) yield decodeBytes(text.replaceAll('+', ' '));
    const unescaped = text.replace(JSON_ESCAPE, (escape) => JSON.parse(`"${escape}"`) as string);
    if (unescaped === text && decoded === text) return;
    text = unescaped === text ? decoded : unescaped;
  }
}

function decodeBytes(text: string): string {
  return text.replace(BYTE_ESCAPES, (escapes) => {
    const bytes = Buffer.from(
      escapes
        .split(/%|\\x?/)
        .slice(1)
        .map((digits) => parseInt(digits, digits.length === 2 ? 16 : 8)),
    );
    return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
  });
}

function decodeXml(text: string): string {
  return text.replace(
    XML_ESCAPE,
    (_, number = '', name = '') => XML_NAMES[name] ?? String.fromCodePoint(Number(`0${number}`)),
  );
}
