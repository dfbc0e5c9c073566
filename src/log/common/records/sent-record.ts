import { isUtf8 } from 'node:buffer';

/** A string with one character for each byte. The parsers use these, so that bytes that are not UTF-8 survive. */
export type ByteText = string;

export const DEFAULT_KEY = 'ingest';

export const BYTE_ORDER_MARK = /^\xef\xbb\xbf/;

/** Returns the JSON of a record's field, such as one that `key-field` names. */
export type FieldAt = (path: ByteText) => ByteText | undefined;

export interface SentRecord {
  readonly content: ByteText;
  /** The source that the sender was configured to name in the body. */
  readonly sourceKeys: readonly string[];
  /** Keys that the sender may not have meant as keys. */
  readonly ownKeys: readonly string[];
  readonly fieldAt: FieldAt;
}

export function toByteText(text: string): ByteText {
  return Buffer.from(text).toString('latin1');
}

/** Returns the text, or the bytes if they are not UTF-8. */
export function fromByteText(text: ByteText): string | Buffer {
  // ASCII is the same in both forms, and needs no copy.
  if (!/[\x80-\xff]/.test(text)) return text;
  const bytes = Buffer.from(text, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : bytes;
}

/** Returns undefined unless the bytes are valid JSON in UTF-8. */
export function parseValue(json: ByteText): unknown {
  const text = fromByteText(json);
  try {
    return typeof text === 'string' ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
