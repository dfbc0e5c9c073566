import stringWidth from 'string-width';

/**
 * Printable ASCII and "…", which take one cell each. Most output has only these characters, so it can be measured
 * without loading the Unicode data.
 */
const SINGLE_CELL_TEXT = /^[ -~…]*$/;

/**
 * Truncated text keeps at most this many UTF-16 code units per terminal cell. Combining marks take no cells, but a long
 * run of them would be drawn over the lines above and below.
 */
const MAX_CODE_UNITS_PER_CELL = 4;

/** Created on first use, because it loads locale data. */
let segmenter: Intl.Segmenter | undefined;

/** Returns the width of a text in terminal cells. The text must not contain control characters. */
export function cellsOf(text: string): number {
  return SINGLE_CELL_TEXT.test(text) ? text.length : stringWidth(text);
}

/** Truncates a text to at most `width` cells, ending it with "…" if anything was removed. */
export function cutEnd(text: string, width: number): string {
  if (fits(text, width)) return text;
  return width < 1 ? '' : `${takeCells(graphemesOf(text), width - 1).join('')}…`;
}

/**
 * Shortens a text to at most `width` cells by replacing its middle with "…". Used for hashes, so that both their first
 * and their last digits remain visible.
 */
export function cutMiddle(text: string, width: number): string {
  if (fits(text, width)) return text;
  if (width < 3) return cutEnd(text, width);
  const graphemes = [...graphemesOf(text)];
  const tail = Math.floor((width - 1) / 3);
  const start = takeCells(graphemes, width - 1 - tail);
  const end = takeCells(graphemes.toReversed(), tail).toReversed();
  return `${start.join('')}…${end.join('')}`;
}

/** @param width in cells. */
export function padEnd(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - cellsOf(text)));
}

/** @param width in cells. */
export function padStart(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - cellsOf(text))) + text;
}

/** Reports whether a text takes at most `width` cells. Measuring is slow for long texts, so it stops at the limit. */
export function fits(text: string, width: number): boolean {
  if (width === Infinity) return true;
  let cells = 0;
  for (const grapheme of graphemesOf(text)) {
    cells += cellsOf(grapheme);
    if (cells > width) break;
  }
  return cells <= width;
}

/** Splits a text into the units that a terminal draws as one character, such as a flag or a letter with its accents. */
function* graphemesOf(text: string): Generator<string> {
  if (SINGLE_CELL_TEXT.test(text)) {
    yield* text;
    return;
  }
  segmenter ??= new Intl.Segmenter();
  for (const { segment } of segmenter.segment(text)) yield segment;
}

function takeCells(graphemes: Iterable<string>, width: number): string[] {
  const taken: string[] = [];
  let cells = 0;
  let codeUnits = 0;
  for (const grapheme of graphemes) {
    cells += cellsOf(grapheme);
    codeUnits += grapheme.length;
    if (cells > width || codeUnits > MAX_CODE_UNITS_PER_CELL * width) break;
    taken.push(grapheme);
  }
  return taken;
}
