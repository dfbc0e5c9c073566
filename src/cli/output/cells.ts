const WIDE =
  /[\p{Emoji_Presentation}\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\u3000-\u303f\uff01-\uff60\uffe0-\uffe6]/u;
/**
 * Combining marks, which take no cell. The variation selector U+FE0F counts as one cell, because it may widen its
 * character.
 */
const DRAWN_OVER = /[\p{Mn}\p{Me}]/u;
const SELECTOR = '\uFE0F';

/** Returns the width of a text in terminal cells. The text must not contain control characters. */
export function cellsOf(text: string): number {
  let cells = 0;
  for (const character of text) cells += cellsOfCharacter(character);
  return cells;
}

/** Truncates a text to at most `width` cells, ending it with "…" if anything was removed. */
export function cutEnd(text: string, width: number): string {
  if (cellsOf(text) <= width) return text;
  return width < 1 ? '' : `${takeCells(Array.from(text), width - 1)}…`;
}

/**
 * Shortens a text to at most `width` cells by replacing its middle with "…". Used for hashes, whose ends help to tell
 * them apart.
 */
export function cutMiddle(text: string, width: number): string {
  if (cellsOf(text) <= width) return text;
  if (width < 3) return cutEnd(text, width);
  const characters = Array.from(text);
  const tail = Math.floor((width - 1) / 3);
  const end = takeCells(characters.toReversed(), tail);
  return `${takeCells(characters, width - 1 - tail)}…${Array.from(end).reverse().join('')}`;
}

/** @param width in cells. */
export function padEnd(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - cellsOf(text)));
}

/** @param width in cells. */
export function padStart(text: string, width: number): string {
  return ' '.repeat(Math.max(0, width - cellsOf(text))) + text;
}

function takeCells(characters: readonly string[], width: number): string {
  let taken = '';
  let left = width;
  for (const character of characters) {
    left -= cellsOfCharacter(character);
    // A long run of combining marks would be drawn over the lines above and below.
    if (left < 0 || taken.length > 4 * width) break;
    taken += character;
  }
  return taken;
}

function cellsOfCharacter(character: string): number {
  if (character < '\u0300') return 1;
  if (DRAWN_OVER.test(character) && character !== SELECTOR) return 0;
  return WIDE.test(character) ? 2 : 1;
}
