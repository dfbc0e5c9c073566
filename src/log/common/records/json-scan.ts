// Finds values in JSON text without converting them. JSON.parse would round large numbers, drop repeated fields, and
// build millions of objects from a few megabytes.
import { toByteText, type ByteText } from './sent-record.js';

/** Bounds the recursion of the parsers. */
export const MAX_DEPTH = 512;
/** Includes the words that Python writes for numbers that JSON lacks. */
const LITERAL = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|NaN|-?Infinity/y;
/** replaceAll() holds all its matches at once, so a text is converted in parts. No part ends inside a surrogate pair. */
const SOME_ESCAPES = /(?:\\[^][^\\]*){1,1000}(?:\\u[dD][c-fC-F][\da-fA-F]{2})?/g;

const QUOTE = '"'.charCodeAt(0);
const BACKSLASH = '\\'.charCodeAt(0);
const NEWLINE = '\n'.charCodeAt(0);

interface Visitor {
  /** Receives each item or field of the outermost value. A name is given as written between its quotes. */
  readonly onChild?: (value: ByteText, name: ByteText) => void;
}

/** Returns the position after the value that begins at `start`, or undefined if no value begins there. */
export function valueEnd(text: ByteText, start: number, visitor: Visitor = {}, depth = 0): number | undefined {
  const first = text[start];
  if (first === '"') return stringEnd(text, start);
  if (first === '{' || first === '[') return depth < MAX_DEPTH ? containerEnd(text, start, visitor, depth) : undefined;
  LITERAL.lastIndex = start;
  return LITERAL.test(text) ? LITERAL.lastIndex : undefined;
}

export function skipSpace(text: ByteText, start: number): number {
  let at = start;
  while (text[at] === ' ' || text[at] === '\n' || text[at] === '\r' || text[at] === '\t') at++;
  return at;
}

/**
 * Returns the value at a path such as `order.id`. A field's name may itself contain dots. In an object that is cut off
 * or malformed, the fields before the fault are still found. Names are compared as written: see unescapeUnicode().
 */
export function valueAt(json: ByteText, path: ByteText): ByteText | undefined {
  const start = skipSpace(json, 0);
  if (json[start] !== '{') return undefined;
  // Each record is searched for `key`, which most lack. A text search is much faster than a scan.
  if (!path.includes('.') && !json.includes(path)) return undefined;
  let found: ByteText | undefined;
  const onChild = (value: ByteText, name: ByteText): void => {
    if (name === path) found = value;
    else if (path[name.length] === '.' && path.startsWith(name)) found ??= valueAt(value, path.slice(name.length + 1));
  };
  valueEnd(json, start, { onChild });
  return found;
}

/** Replaces each `\u` escape with the character's UTF-8 bytes, unless JSON requires an escape for it. */
export function unescapeUnicode(json: ByteText): ByteText {
  if (!json.includes('\\u')) return json;
  return json.replaceAll(SOME_ESCAPES, (part) =>
    part.replaceAll(/\\\\|(?:\\u[\da-fA-F]{4})+/g, (escapes) =>
      escapes === '\\\\' ? escapes : toByteText(JSON.stringify(JSON.parse(`"${escapes}"`)).slice(1, -1)),
    ),
  );
}

function containerEnd(text: ByteText, start: number, visitor: Visitor, depth: number): number | undefined {
  const isObject = text[start] === '{';
  const closing = isObject ? '}' : ']';
  let at = skipSpace(text, start + 1);
  if (text[at] === closing) return at + 1;
  for (;;) {
    let name = '';
    if (isObject) {
      const nameEnd = text[at] === '"' ? stringEnd(text, at) : undefined;
      if (nameEnd === undefined) return undefined;
      name = text.slice(at + 1, nameEnd - 1);
      at = skipSpace(text, nameEnd);
      if (text[at] !== ':') return undefined;
      at = skipSpace(text, at + 1);
    }
    const end = valueEnd(text, at, visitor, depth + 1);
    if (end === undefined) return undefined;
    if (depth === 0) visitor.onChild?.(text.slice(at, end), name);
    at = skipSpace(text, end);
    if (text[at] !== ',') return text[at] === closing ? at + 1 : undefined;
    at = skipSpace(text, at + 1);
  }
}

function stringEnd(text: ByteText, start: number): number | undefined {
  for (let at = start + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) return at + 1;
    if (code === NEWLINE) return undefined;
    if (code === BACKSLASH) at++;
  }
  return undefined;
}
