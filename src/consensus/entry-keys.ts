// Version 1 of the rule that extracts keys from an entry (src/log/consensus/history/README.md). Members sign histories that depend
// on this rule, so it must never change.

export const MAX_KEYS = 8;
export const MAX_KEY_BYTES = 256;
/** Keys with this prefix are reserved for the members' requests and statements. */
export const RESERVED_KEY_PREFIX = 'minichain/';

const OBJECT_START = /^[ \t\r\n]*\{/;
/** Matches a text that its sender probably meant as an object with a key. `\s` includes the byte order mark. */
// oxlint-disable-next-line no-control-regex
const LOOKS_KEYED = /^[\s\0]*\{.*?["']key["']\s*:\s*["'[]/s;

/** Returns the distinct keys of an entry's text, in order of appearance. */
export function keysOf(data: string): string[] {
  const field = keyFieldOf(data);
  if (Array.isArray(field)) return [...new Set(field.slice(0, MAX_KEYS).filter(isKey))];
  return isKey(field) ? [field] : [];
}

export function isKey(value: unknown): value is string {
  if (typeof value !== 'string' || value === '' || !value.isWellFormed()) return false;
  // A UTF-16 code unit takes at most 3 bytes in UTF-8. The page has no Buffer at startup.
  return 3 * value.length <= MAX_KEY_BYTES || new TextEncoder().encode(value).length <= MAX_KEY_BYTES;
}

/** Returns a warning for the submitter if the entry has a `key` field that is ignored in whole or in part. */
export function keyWarningOf(data: string, hasOtherKeys = false): string | undefined {
  const field = keyFieldOf(data);
  if (field === undefined) return syntaxWarningOf(data);
  if (isKey(field)) return undefined;
  const isList = Array.isArray(field) && field.length > 0 && field.length <= MAX_KEYS;
  if (isList && field.every(isKey)) return undefined;
  const effect =
    keysOf(data).length === 0 && !hasOtherKeys
      ? 'the entry is stored without a key'
      : 'the entry is stored under only some of its keys';
  return `"key" must be a string of 1 to ${MAX_KEY_BYTES} bytes, or a list of up to ${MAX_KEYS} such strings; ${effect}`;
}

function syntaxWarningOf(data: string): string | undefined {
  if (!LOOKS_KEYED.test(data)) return undefined;
  try {
    JSON.parse(data);
    return undefined;
  } catch {
    const cause = OBJECT_START.test(data)
      ? 'is not valid JSON (look for NaN, single quotes or several objects)'
      : 'starts with a byte order mark or another invisible character';
    return `"key" is ignored, because the text ${cause}`;
  }
}

function keyFieldOf(data: string): unknown {
  // Skip parsing if the text cannot have a `key` field. The name must appear literally, unless it is spelled with a
  // Unicode escape.
  if (!OBJECT_START.test(data) || !(data.includes('"key"') || data.includes('\\u'))) return undefined;
  try {
    return (JSON.parse(data) as { key?: unknown }).key;
  } catch {
    return undefined;
  }
}
