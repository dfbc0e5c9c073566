// Searches a record for a text, however its sender escaped it. Nothing is parsed, because JSON may be cut off.
import { isUtf8 } from 'node:buffer';

/** Bounds the work for a text that was made to unescape into ever new escapes. */
const MAX_NESTING = 16;
const JSON_ESCAPE = /\\(?:u[0-9a-fA-F]{4}|["'\\/bfnrt])/g;
/** Bytes as URLs, C and web servers' logs escape them. */
const BYTE_ESCAPES = /(?:(?:%|\\x)[0-9a-fA-F]{2}|\\[0-3][0-7]{2}){1,4096}/g;
const XML_ESCAPE = /&(?:#(\d{1,6}|x[0-9a-fA-F]{1,5})|(amp|apos|gt|lt|quot));/g;
const XML_NAMES: Readonly<Record<string, string>> = { amp: '&', apos: "'", gt: '>', lt: '<', quot: '"' };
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
const BASE64 = /(?<![a-z\d+/])[a-z\d+/]{20}[a-z\d+/]*=?/gi;
/** The first bytes of gzip, zip and Zstandard. */
const COMPRESSED = /^(1f8b08|504b0304|28b52ffd)/;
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
const latin1 = new TextDecoder('windows-1252');

export interface Search {
  readonly containing: string;
  readonly ignoreCase?: boolean | undefined;
  readonly matchCase?: boolean | undefined;
  readonly insideWords?: boolean | undefined;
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
export type Doubt = 'other-case' | 'longer-word' | 'chance' | 'encoded';
export type Finding = Match | { readonly kind: Doubt | 'none'; readonly words?: readonly string[] };

export function searchText({ text, base64 }: Content, search: Search): Finding {
  const { containing, ignoreCase, matchCase, insideWords } = search;
  const encoded = [base64 ?? [], Array.from(text.matchAll(OTLP_BYTES), ([, value = '']) => value)].flat();
  const binaries = encoded.map((value) => Buffer.from(value, 'base64'));
  // Without its zero bytes, UTF-16 or UTF-32 that the node did not convert is ASCII.
  const narrowed = text.includes('\0') ? [text.replaceAll('\0', '')] : [];
  const plain = [text, ...narrowed, ...binaries.flatMap(textsOf)].map(readingsOf);
  const numbers = plain.flatMap((readings) => spelledBytes(readings.at(-1)!, readings[0]!));
  const wantedBytes = Buffer.byteLength(containing);
  const isTrusted = (bytes: Buffer): boolean => wantedBytes >= MIN_UNMISTAKABLE_BYTES || isText(bytes);
  const spelled = (trusted: boolean): string[][] =>
    numbers
      .filter((bytes) => bytes.length >= containing.length && isTrusted(bytes) === trusted)
      .flatMap(textsOf)
      .map(readingsOf);
  const sources = [...plain, ...spelled(true)];
  const isEnough = (found: Match | undefined): boolean =>
    found !== undefined && (insideWords === true || !found.isPartial);

  const match = matchIn(sources, containing, ignoreCase);
  if (match !== undefined && isEnough(match)) return match;
  const near = ignoreCase || matchCase ? match : (matchIn(sources, containing, true) ?? match);
  if (near !== undefined) return { kind: isEnough(near) ? 'other-case' : 'longer-word', words: near.words };
  if (isEnough(matchIn(spelled(false), containing, ignoreCase))) return { kind: 'chance' };
  const isUnconverted = narrowed.length > 0 || !binaries.every((bytes) => isUtf8(bytes));
  const isEncoded =
    isMislabelled(text, containing) ||
    (BEYOND_LATIN1.test(containing) && isUnconverted) ||
    binaries.some((bytes) => CONTROL.test(bytes.toString('latin1'))) ||
    numbers.some((bytes) => COMPRESSED.test(bytes.toString('hex', 0, 4))) ||
    hasBase64(plain[0]!.at(-1)!.replace(OTLP_BYTES, ''));
  return { kind: isEncoded ? 'encoded' : 'none' };
}

/** @param sources the readings of each text. */
function matchIn(sources: readonly string[][], containing: string, ignoreCase = false): Match | undefined {
  const fold = (value: string): string => (ignoreCase ? value.toUpperCase() : value).normalize();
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
    const decoded = decodeXml(decodeBytes(text)).replace(COLOUR, '');
    const unescaped = text.replace(JSON_ESCAPE, (escape) =>
      escape === "\\'" ? "'" : (JSON.parse(`"${escape}"`) as string),
    );
    if (unescaped === text && decoded === text) break;
    if (unescaped !== text && decoded !== text) readings.push(decoded);
    text = unescaped === text ? decoded : unescaped;
  }
  return readings;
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

/** Reports whether the text has `containing` in the form that results if a sender declares its UTF-8 as another charset. */
function isMislabelled(text: string, containing: string): boolean {
  const sent = Buffer.from(containing);
  const asLatin1 = latin1.decode(sent, { stream: true });
  if (asLatin1 !== containing && text.includes(asLatin1)) return true;
  // One or two bytes occur in any UTF-16 text by chance.
  return sent.length > 2 && Buffer.from(text, 'utf16le').includes(sent);
}

function textsOf(bytes: Buffer): string[] {
  return isUtf8(bytes) ? [bytes.toString()] : [bytes.toString(), bytes.toString('latin1')];
}

function isText(bytes: Buffer): boolean {
  return bytes.length > MIN_UNMISTAKABLE_BYTES && isUtf8(bytes) && !CONTROL.test(bytes.toString());
}

function hasBase64(text: string): boolean {
  return text.match(BASE64)?.some((run) => /[A-Z]/.test(run) && /[a-z]/.test(run) && /[\d=]/.test(run)) ?? false;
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

function decodeXml(text: string): string {
  return text.replace(
    XML_ESCAPE,
    (_, number = '', name = '') => XML_NAMES[name] ?? String.fromCodePoint(Number(`0${number}`)),
  );
}
