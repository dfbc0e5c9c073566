// Reads what the log's envelope.ts writes. This file also runs in browsers.

export interface Envelope {
  readonly keys: readonly string[];
  readonly run: string;
  readonly seq: number;
  /** Counts from 1. A record that fits one entry is part 1 of 1. */
  readonly part: number;
  readonly parts: number;
  readonly encoding: 'base64' | undefined;
  readonly line: string;
}

export interface RecordContent {
  /** Bytes that are not UTF-8 appear as U+FFFD. */
  readonly text: string;
  /** The exact bytes, if the record was stored encoded. */
  readonly base64?: string;
}

/** Returns undefined unless the text is an envelope and nothing more, so that unwrapping never hides any content. */
export function readEnvelope(text: string): Envelope | undefined {
  const fields = parseObject(text);
  if (fields === undefined) return undefined;
  const { key = [], run, seq, part = 1, parts = 1, encoding, line, ...unknown } = fields;
  const keys: unknown[] = Array.isArray(key) ? key : [key];
  if (typeof run !== 'string' || typeof line !== 'string' || !keys.every((one) => typeof one === 'string'))
    return undefined;
  if (!isCount(seq) || !isCount(part) || !isCount(parts) || part > parts) return undefined;
  if ('part' in fields !== 'parts' in fields || Object.keys(unknown).length > 0) return undefined;
  if (encoding !== undefined && encoding !== 'base64') return undefined;
  // JSON.parse silently drops all but the last of repeated fields.
  return JSON.stringify(fields) === text ? { keys, run, seq, part, parts, encoding, line } : undefined;
}

/**
 * @param parts all envelopes of one record, in any order.
 * @returns undefined if the record is not in the encoding that it names.
 */
export function decodeRecord(parts: readonly Envelope[]): RecordContent | undefined {
  const joined = parts
    .toSorted((one, other) => one.part - other.part)
    .map(({ line }) => line)
    .join('');
  if (parts[0]?.encoding === undefined) return { text: joined };
  try {
    const binary = atob(joined);
    if (btoa(binary) !== joined) return undefined;
    const bytes = new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
    return { text: new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes), base64: joined };
  } catch {
    return undefined;
  }
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    return text.startsWith('{') ? (JSON.parse(text) as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 1;
}
