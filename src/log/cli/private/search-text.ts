// Searches a record for a text, however its sender escaped it. Nothing is parsed, because JSON may be cut off.
import { isUtf8 } from 'node:buffer';
import { inflateSync } from 'node:zlib';
import { decodeHTMLAttribute } from 'entities/decode';
import { Inflater } from './inflate.js';

/** Bounds the work for a text that was made to unescape into ever new escapes. */
const MAX_NESTING = 16;
const JSON_ESCAPE = /\\(?:u[0-9a-fA-F]{4}|["'\\/bfnrt])/g;
/** Bytes as URLs, C and web servers' logs escape them. */
const BYTE_ESCAPES = /(?:(?:%|\\x)[0-9a-fA-F]{2}|\\[0-3][0-7]{2}){1,4096}/g;
/** How shells, regular expressions and LDAP escape punctuation. */
const PUNCTUATION_ESCAPE = /[\\`]([^\p{L}\p{N}])|\\(2[\da-f]|3[a-f])/giu;
/** How the node writes the byte values of an OTLP record. */
const OTLP_BYTES = /\{"base64":"([\w+/=-]*)"\}/g;
// oxlint-disable-next-line no-control-regex
const COLOUR = /\x1b\[[\d;]*m/g;
const BYTE_LIST = /\[([\d\s,-]+)/g;
const HEX = /[\da-f]{2}(?:[ :-][\da-f]{2})+(?![\da-f])|[\da-f]{3}[\da-f]+/gi;
/** Ids and amounts can spell a shorter text by chance: 416461 is "Ada" in hex. */
const MIN_UNMISTAKABLE_BYTES = 7;
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;
const BASE64 = /(?<![\w+/-])[\w+/-]{8}[\w+/-]*/g;
/** The last character of a path, or of a short prefix such as sess_. Compressed data must be read from its start. */
const PREFIX_END = /\/|(?<=^.{0,11})[_-]/g;
const MAX_PREFIX_CHARS = 64;
const BASE64_LINE_BREAK = /\r?\n(?<=[\w+/]{60}\r?\n)/g;
/** Random bytes practically never have so many printable characters in a row around the text. */
const LEGIBLE = /[^\p{C}\uFFFD]{16,4096}/gu;
/** The first bytes of gzip, zip, Zstandard, bzip2, xz, 7z, PDF, PNG and JPEG. */
const PACKED = /^(1f8b08[01]|504b0304|28b52ffd|425a683|fd377a58|377abcaf|25504446|89504e47|ffd8ffe)/;
/** In base64, this is 8 KiB, the longest header that web servers usually accept. */
const MAX_TOKEN_BYTES = 6 * 1024;
/** Punctuation between letters belongs to the word, so that an address is one word. A possessive 's does not. */
const LETTER = String.raw`[\p{L}\p{M}\p{N}_]`;
const JOINER = String.raw`(?:[.@+·\u00AD\u200C\u200D\u2010\u2011-]{1,2}|['’](?![sS](?!${LETTER})))`;
const WORD_START = new RegExp(`(?<=((?:${LETTER}${JOINER}?){0,40}))`, 'uy');
const WORD_END = new RegExp(`(?:${JOINER}?${LETTER}){0,40}`, 'uy');
/** These scripts put no space around an address or a foreign name. Between their own letters, no word ends for certain. */
const UNSPACED = String.raw`[ー\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Mymr}]`;
const SPACED = String.raw`[\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}\d]`;
const SPACED_START = new RegExp(`(?<=${UNSPACED})${SPACED}`, 'uy');
const SPACED_END = new RegExp(`(?<=${SPACED})${UNSPACED}`, 'uy');
/** These characters cannot be found in a record that the node did not convert to UTF-8. */
const BEYOND_LATIN1 = /[\u0100-\u{10ffff}]/u;
/** The bytes from 0x80 to 0x9f, where windows-1252 differs from Latin-1. */
const WINDOWS_1252 = new TextDecoder('windows-1252').decode(Uint8Array.from({ length: 32 }, (_, at) => 0x80 + at));
/** A character in UTF-8 that was read as Latin-1 or windows-1252. */
const FOLLOWING_BYTE = `[\x80-\xbf${WINDOWS_1252}]`;
const MISLABELLED = new RegExp(
  `[\xc2-\xdf]${FOLLOWING_BYTE}|[\xe0-\xef]${FOLLOWING_BYTE}{2}|[\xf0-\xf4]${FOLLOWING_BYTE}{3}`,
  'g',
);

export interface Search {
  readonly containing: string;
  readonly ignoreCase?: boolean | undefined;
  readonly matchCase?: boolean | undefined;
  readonly insideWords?: boolean | undefined;
  readonly wholeWord?: boolean | undefined;
}

export interface Content {
  readonly text: string;
  readonly base64?: string | undefined;
}

export interface Match {
  readonly kind: 'match';
  /** The words or addresses that contain the text. */
  readonly words: readonly string[];
  /** Whether the text occurs only as a part of longer words. */
  readonly isPartial: boolean;
}

/** Why a record that is not selected may still have the text. */
export type Doubt = 'other-case' | 'longer-word' | 'chance' | 'unsearchable';
export type Finding = Match | { readonly kind: Doubt | 'none'; readonly words?: readonly string[] };

export function searchText({ text, base64 }: Content, search: Search): Finding {
  const { containing, ignoreCase, matchCase, insideWords, wholeWord } = search;
  const encoded = [base64 ?? [], Array.from(text.matchAll(OTLP_BYTES), ([, value = '']) => value)].flat();
  const binaries = encoded.map((value) => Buffer.from(value, 'base64'));
  const outer = [...withNarrowed(text), ...binaries.flatMap(textsOf)].map(readingsOf);
  const inflater = new Inflater();
  for (const bytes of binaries) inflater.add(bytes);
  const outerRuns = outer.flatMap((readings) => base64Runs(readings.at(-1)!));
  const packedTexts = new Set(
    outerRuns.filter((run) => startsOf(run).some((bytes) => inflater.add(bytes).some(isText))),
  );
  const inner = inflater.results.filter(isText).flatMap(textsOf).map(readingsOf);
  const plain = [...outer, ...inner];
  const numbers = plain.flatMap((readings) => spelledBytes(readings.at(-1)!, readings[0]!));
  const runs = [...outerRuns, ...inner.flatMap((readings) => base64Runs(readings.at(-1)!))]
    .filter((run) => !packedTexts.has(run))
    .map(alignmentsOf);
  const wantedBytes = Buffer.byteLength(containing);
  // The sender may have declared its UTF-8 as UTF-16. One or two bytes occur in any such text by chance.
  const asUtf16 = wantedBytes > 2 && BEYOND_LATIN1.test(text) ? [Buffer.from(text, 'utf16le')] : [];
  const isLongEnough = (bytes: Buffer): boolean => bytes.length >= containing.length;
  const isTrusted = (bytes: Buffer): boolean => wantedBytes >= MIN_UNMISTAKABLE_BYTES || isText(bytes);
  const spelled = (trusted: boolean): string[][] => {
    const isWanted = (bytes: Buffer): boolean => isLongEnough(bytes) && isTrusted(bytes) === trusted;
    // Without its zero bytes, `asUtf16` would be the text itself, with word ends in place of letters such as ę.
    return [...numbers.filter(isWanted).flatMap(textsOf), ...asUtf16.filter(isWanted).map(String)].map(readingsOf);
  };
  const decoded = [...runs.flat(), ...inflater.results.filter((bytes) => !isText(bytes))]
    .filter(isLongEnough)
    .flatMap((bytes) => (isTrusted(bytes) ? textsOf(bytes) : legibleParts(bytes)));
  const sources = [...plain, ...spelled(true), ...decoded.map(readingsOf)].flatMap(withPlainPunctuation);
  const isEnough = (found: Match | undefined): boolean =>
    found !== undefined && (insideWords === true || !found.isPartial);

  const match = matchIn(sources, containing, ignoreCase);
  if (match !== undefined && isEnough(match)) return match;
  const near = ignoreCase || matchCase ? match : (matchIn(sources, containing, true) ?? match);
  if (near !== undefined && isEnough(near)) return { kind: 'other-case', words: near.words };
  let kept: Finding = { kind: 'none' };
  if (near !== undefined) kept = { kind: 'longer-word', words: near.words };
  else if (isEnough(matchIn(spelled(false), containing, ignoreCase))) kept = { kind: 'chance' };
  // Accepting unsearchable records must not accept a near match, nor the other way round.
  if (kept.kind !== 'none' && !wholeWord) return kept;
  const isUnconverted = text.includes('\0') || !binaries.every((bytes) => isUtf8(bytes));
  const isUnsearchable =
    inflater.isTooLarge ||
    (BEYOND_LATIN1.test(containing) && isUnconverted) ||
    binaries.some((bytes) => CONTROL.test(bytes.toString('latin1'))) ||
    numbers.some((bytes) => isOpaque([bytes])) ||
    runs.some(isOpaque);
  return isUnsearchable ? { kind: 'unsearchable' } : kept;
}

/** @param sources the readings of each text. */
function matchIn(sources: readonly string[][], containing: string, ignoreCase = false): Match | undefined {
  const fold = (value: string): string =>
    (ignoreCase ? value.toUpperCase() : value).normalize().replaceAll('’', "'").replaceAll('\u00A0', ' ');
  const wanted = fold(containing);
  const words = new Set<string>();
  for (const readings of sources) {
    const forms = wanted.includes(' ') ? readings.filter((one) => one.includes('+')).map(decodeForm) : [];
    const folded = [...forms, ...readings].map(fold);
    if (!folded.some((one) => one.includes(wanted))) continue;
    // Only the most decoded reading shows where words end: Ann\u00e9e does not have the word Ann, nor Zoe\u0308 Zoe.
    const reading = folded.findLast((one) => one.includes(wanted) || one.normalize('NFD').includes(wanted)) ?? '';
    for (let at = reading.indexOf(wanted); at >= 0; at = reading.indexOf(wanted, at + wanted.length))
      words.add(wordAround(reading, at, at + wanted.length));
  }
  if (words.size === 0) return undefined;
  const shown = Array.from(words, (word) => (ignoreCase ? word.toLowerCase() : word));
  return { kind: 'match', words: shown, isPartial: !words.has(wanted) };
}

function wordAround(text: string, start: number, end: number): string {
  const execAt = (pattern: RegExp, at: number): RegExpExecArray | null => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  const before = execAt(SPACED_START, start) ? '' : execAt(WORD_START, start)![1]!;
  const after = execAt(SPACED_END, end) ? '' : execAt(WORD_END, end)![0];
  return before + text.slice(start, end) + after;
}

/** Returns the text at each level of unescaping. */
function readingsOf(text: string): string[] {
  const readings: string[] = [];
  for (let level = 0; level < MAX_NESTING; level++) {
    readings.push(text);
    const decoded = decodeHTMLAttribute(decodeMislabelled(decodeBytes(text))).replace(COLOUR, '');
    const unescaped = text.replace(JSON_ESCAPE, (escape) =>
      escape === "\\'" ? "'" : (JSON.parse(`"${escape}"`) as string),
    );
    if (unescaped === text && decoded === text) break;
    if (unescaped !== text && decoded !== text) readings.push(decoded);
    text = unescaped === text ? decoded : unescaped;
  }
  return readings;
}

/** Adds the readings without escaped punctuation. They are a source of their own, because `ann\.ssh` has the word ann. */
function withPlainPunctuation(readings: string[]): string[][] {
  const plain = readings.map((reading) =>
    reading
      .replace(PUNCTUATION_ESCAPE, (_, mark?: string, hex = '') => mark ?? String.fromCharCode(parseInt(hex, 16)))
      .replace(/'"'"'|''+/g, "'")
      .replace(/""+/g, '"'),
  );
  return plain.every((reading, at) => reading === readings[at]) ? [readings] : [readings, plain];
}

/** Returns what the lists of byte values and the hex digits stand for. Unescaping can both reveal and spoil them. */
function spelledBytes(decoded: string, raw: string): Buffer[] {
  const text = decoded === raw ? raw : `${raw}"${decoded}`;
  const lists = Array.from(text.matchAll(BYTE_LIST), ([, list = '']) => list.match(/-?\d+/g)?.map(Number) ?? []);
  const runs = Array.from(new Set(text.match(HEX)), (run) => run.replace(/[ :-]/g, ''));
  // With an odd number of digits, the first or the last one belongs to a neighbouring word.
  const aligned = runs.flatMap((run) => (run.length % 2 === 0 ? run : [run, run.slice(1)]));
  return [
    ...lists.filter((list) => list.every((value) => value >= -128 && value <= 255)).map((list) => Buffer.from(list)),
    ...aligned.map((run) => Buffer.from(run, 'hex')),
  ];
}

function base64Runs(text: string): string[] {
  const runs = new Set(text.replace(OTLP_BYTES, '').replace(BASE64_LINE_BREAK, '').match(BASE64));
  // Most words and paths have a capital only at their start.
  return [...runs].filter((run) => /[a-z][^a-zA-Z]?[A-Z]|[A-Z]{2}[a-z]/.test(run));
}

/** Decodes a run from its first four characters, because a path or a prefix may precede the base64. */
function alignmentsOf(run: string): Buffer[] {
  return [0, 1, 2, 3].map((start) => Buffer.from(run.slice(start), 'base64'));
}

/** Decodes a run from its start, and from the end of each possible prefix. */
function startsOf(run: string): Buffer[] {
  const ends = Array.from(run.slice(0, MAX_PREFIX_CHARS).matchAll(PREFIX_END), ({ index }) => index + 1);
  return [0, ...ends].map((start) => Buffer.from(run.slice(start), 'base64'));
}

/**
 * Reports whether bytes are packed, or are no text and too many for a token.
 * @param decodings the possible bytes of one value.
 */
function isOpaque(decodings: readonly Buffer[]): boolean {
  return (
    decodings.some((bytes) => PACKED.test(bytes.toString('hex', 0, 4)) || isZlib(bytes)) ||
    decodings.every((bytes) => bytes.length > MAX_TOKEN_BYTES && !isText(bytes))
  );
}

/** The header of zlib is so short that ids often begin with it. */
function isZlib(bytes: Buffer): boolean {
  if (bytes[0] !== 0x78) return false;
  try {
    inflateSync(bytes, { maxOutputLength: MAX_TOKEN_BYTES });
    return true;
  } catch (error) {
    return error instanceof RangeError;
  }
}

function textsOf(bytes: Buffer): string[] {
  return isUtf8(bytes) ? withNarrowed(bytes.toString()) : [bytes.toString(), ...withNarrowed(bytes.toString('latin1'))];
}

/** Without its zero bytes, UTF-16 or UTF-32 that the node did not convert is ASCII. */
function withNarrowed(text: string): string[] {
  return text.includes('\0') ? [text, text.replaceAll('\0', '')] : [text];
}

function legibleParts(bytes: Buffer): string[] {
  return bytes.toString().replaceAll('\0', '').match(LEGIBLE) ?? [];
}

function isText(bytes: Buffer): boolean {
  return bytes.length > MIN_UNMISTAKABLE_BYTES && isUtf8(bytes) && !CONTROL.test(bytes.toString());
}

function decodeForm(text: string): string {
  return decodeBytes(text.replaceAll('+', ' '));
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

function decodeMislabelled(text: string): string {
  const byteOf = (char: string): number => (char > '\xff' ? 0x80 + WINDOWS_1252.indexOf(char) : char.charCodeAt(0));
  return text.replace(MISLABELLED, (chars) => {
    const bytes = Buffer.from(Array.from(chars, byteOf));
    return isUtf8(bytes) ? bytes.toString() : chars;
  });
}
