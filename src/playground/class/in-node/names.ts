import { guestNumber } from '../../../common/chain-words/guest-label.js';
import { charactersOf, plainLine } from './plain-line.js';

const MAX_CHARACTERS = 20;

/**
 * Returns a short, sanitised name for the projector. A number is appended if the name is taken. Returns undefined if
 * nothing remains after sanitising, or if the name has the form that blocks use for guests ("guest 7").
 */
export function nameOf(input: string, taken: readonly string[]): string | undefined {
  const characters = charactersOf(plainLine(input.slice(0, 2_000).normalize('NFKC')));
  const cut = (length: number): string => characters.slice(0, length).join('').trim();
  const plain = cut(MAX_CHARACTERS);
  if (plain === '' || guestNumber(plain) !== undefined) return undefined;
  const lower = new Set(taken.map((name) => name.toLowerCase()));
  for (let n = 2, name = plain; ; n++) {
    if (!lower.has(name.toLowerCase())) return name;
    name = `${cut(MAX_CHARACTERS - 1 - String(n).length)} ${n}`;
  }
}
