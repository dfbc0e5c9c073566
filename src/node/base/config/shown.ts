import { hideSecrets } from '../../../common/text/hide-secrets.js';

const MAX_SHOWN_CHARS = 80;
/** Control and format characters, and every kind of space except the ordinary space and the tab. */
const INVISIBLE = /(?![ \t])[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

/** Formats a key or variable name for a message, escaped and truncated. */
export function shownKey(key: string): string {
  return cut(/^[\w-]+$/.test(key) ? key : quote(key));
}

/** Formats a user-supplied value for a message: escaped, truncated, and without the password of a URL. */
export function shown(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (isTable(value)) return 'a table';
  return cut(typeof value === 'string' ? quote(hideSecrets(value)) : String(value));
}

/** Returns the first character that an editor shows as a space or not at all. */
export function firstInvisible(text: string): string | undefined {
  return text.match(INVISIBLE)?.[0];
}

/** Reports whether the value is a TOML table. Arrays and dates are objects too, but not tables. */
export function isTable(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

/** Quotes text as JSON, and also escapes the control and invisible characters that JSON leaves alone. */
function quote(text: string): string {
  return JSON.stringify(text).replace(INVISIBLE, (char) => `\\u${codePointOf(char).toLowerCase()}`);
}

/** Returns the character's code point as at least four hex digits, as in U+00A0. */
export function codePointOf(char: string): string {
  return (char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
}

function cut(text: string): string {
  return text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS - 3)}...` : text;
}
