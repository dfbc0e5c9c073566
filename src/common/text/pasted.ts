/** Invisible characters that chats, web pages and word processors put into texts. */
const INVISIBLE = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/g;
/** Matches a whole hash inside a sentence, a page URL, quotes or brackets. */
const WHOLE = /(?<![\da-z])(?:0x)?([\da-f]{64})(?![\da-z])/g;
/**
 * Matches a whole hash, a prefix of one, or the shortened form in pages and tables: a prefix and a suffix separated by
 * dots.
 */
const SHORTENED = /^([\da-f]{4,64})(?:\.{2,3}([\da-f]{1,60})?)?$/;
const HASH_DIGITS = 64;

/** The known digits of a hash that a user entered. */
export interface HashPart {
  readonly start: string;
  /** The last digits, or an empty string if only the start was given. */
  readonly end: string;
  readonly isWhole: boolean;
}

/**
 * Parses a hash as users paste it: with 0x, spaces, line breaks, quotes or upper-case digits, with words around it, or
 * shortened ("00008e01…0548").
 * @returns undefined if the text is not a hash.
 */
export function readPastedHash(text: string): HashPart | undefined {
  const seen = text.replace(INVISIBLE, '').toLowerCase();
  const [whole, another] = seen.matchAll(WHOLE);
  if (whole !== undefined && another === undefined) return { start: whole[1]!, end: '', isWhole: true };
  const digits = seen
    .replace(/…/g, '...')
    .replace(/[\s"'`]/g, '')
    .replace(/^0x/, '');
  const [, start, end = ''] = SHORTENED.exec(digits) ?? [];
  return start === undefined ? undefined : { start, end, isWhole: start.length === HASH_DIGITS };
}

export function matchesHashPart({ start, end }: HashPart, hash: string): boolean {
  return hash.startsWith(start) && hash.endsWith(end);
}

/** Parses a whole number as users paste it from tables and spreadsheets: "1,204", "1'204", "1 204". */
export function readPastedNumber(text: string): number | undefined {
  const [, digits] =
    /^(\d{1,16}|\d{1,3}(?:([,'’\s])\d{3})(?:\2\d{3})*)$/.exec(text.replace(INVISIBLE, '').trim()) ?? [];
  const number = Number(digits?.replace(/\D/g, ''));
  return Number.isSafeInteger(number) ? number : undefined;
}

/** Parses a height as users paste it: a number, "#812", "block 812", or the URL of the block's page. */
export function readPastedHeight(text: string): number | undefined {
  return readPastedNumber(text.replace(INVISIBLE, '').replace(/^\s*(?:\S*#\/block\/|block\s*)?#?/i, ''));
}

/**
 * Normalises a text for comparison. Removes differences in case, white space and style of quotes. Also unifies letters
 * that have several encodings: macOS, for example, stores ü as u plus a combining mark.
 */
export function foldText(text: string): string {
  return text
    .normalize('NFKC')
    .replace(INVISIBLE, '')
    .replace(/[‘’]/g, "'")
    .replace(/[“”„]/g, '"')
    .replace(/\s+/g, ' ')
    .toLowerCase();
}
