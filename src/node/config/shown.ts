const MAX_SHOWN_CHARS = 80;
/** Control and format characters, and every kind of space except the ordinary space and the tab. */
const INVISIBLE = /(?![ \t])[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

/** A key or the name of a variable, safe to print and of bounded length. */
export function shownKey(key: string): string {
  return cut(/^[\w-]+$/.test(key) ? key : quote(key));
}

/** A value as the user gave it, safe to print and of bounded length. */
export function shown(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (isTable(value)) return 'a table';
  return cut(typeof value === 'string' ? quote(value) : String(value));
}

/** The first character that an editor shows as a space or not at all. */
export function firstInvisible(text: string): string | undefined {
  return text.match(INVISIBLE)?.[0];
}

/** Is it a table of TOML (which a date is not)? */
export function isTable(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

/** As JSON, which leaves some characters as they are that a terminal obeys or nobody sees: these are escaped too. */
function quote(text: string): string {
  return JSON.stringify(text).replace(INVISIBLE, (char) => `\\u${codePointOf(char).toLowerCase()}`);
}

/** At least four hex digits, as in U+00A0. */
export function codePointOf(char: string): string {
  return (char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
}

function cut(text: string): string {
  return text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS - 3)}...` : text;
}
