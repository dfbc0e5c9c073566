// Decides which stored lines `erase` selects.
import { isUtf8 } from 'node:buffer';
import { keysOf } from '../../consensus/history/keys.js';
import type { PrivateRecord } from '../../common/private-record.js';
import { recordOf } from './scan-files.js';

/** Bounds the work for a text that was made to unescape into ever new escapes. */
const MAX_NESTING = 16;
const JSON_ESCAPE = /\\(?:u[0-9a-fA-F]{4}|["\\/bfnrt])/g;
/** Bytes as URLs and web servers' logs escape them. */
const BYTE_ESCAPES = /(?:(?:%|\\x)[0-9a-fA-F]{2}){1,4096}/g;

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
    text: line.replace(/^\{"salt":"\w+","author":"[^"]*"/, ''),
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
  const binary = base64 === undefined ? undefined : Buffer.from(base64, 'base64');
  const texts = binary === undefined ? [text] : [text, binary.toString(), binary.toString('latin1')];
  return texts.some((one) => readingsOf(one).some((reading) => fold(reading).includes(wanted)));
}

/** Yields the text at each level of unescaping. It parses nothing, because JSON may be cut off or follow a prefix. */
function* readingsOf(text: string): Generator<string> {
  for (let level = 0; level < MAX_NESTING; level++) {
    yield text;
    const decoded = decodeBytes(text);
    if (decoded !== text) yield decoded;
    if (text.includes('+')) yield decodeBytes(text.replaceAll('+', ' '));
    const unescaped = text.replace(JSON_ESCAPE, (escape) => JSON.parse(`"${escape}"`) as string);
    if (unescaped === text && decoded === text) return;
    text = unescaped === text ? decoded : unescaped;
  }
}

function decodeBytes(text: string): string {
  return text.replace(BYTE_ESCAPES, (escapes) => {
    const bytes = Buffer.from(escapes.replace(/%|\\x/g, ''), 'hex');
    return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
  });
}
