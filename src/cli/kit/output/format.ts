import { printable } from '../../../common/process/terminal-text.js';
import { count, plural } from '../../../common/text/words.js';
import { cutEnd, cutMiddle, fits } from './cells.js';
import { fitColumns, joinCells, type Fit } from './fit-columns.js';

export { printable };
export { count, percent, plural } from '../../../common/text/words.js';

const SHORT_HASH_CELLS = 13;
const MAX_NODE_NAME_CHARS = 64;

/** Makes a node id or another short untrusted name safe for a terminal. */
export function nodeName(name: string): string {
  return printable(name, MAX_NODE_NAME_CHARS);
}

/**
 * Formats a table with two spaces between columns and numbers right-aligned. The first row is the heading. Without
 * `fit`, the table is as wide as its content.
 */
export function table(rows: readonly (readonly (string | number)[])[], fit: Fit = { width: Infinity }): string {
  const shown = rows.map((row) => row.map((cell) => (typeof cell === 'number' ? count(cell) : cell)));
  const isNumeric = rows[0]!.map((_, column) => rows.length > 1 && typeof rows[1]![column] === 'number');
  return fitColumns(shown, isNumeric, fit)
    .map((cells) => `${joinCells(cells).trimEnd()}\n`)
    .join('');
}

/**
 * Formats one name and value per line, with the values aligned. If a line is wider than `width` cells, its value is
 * shortened. A hash loses its middle, and any other value loses its end.
 */
export function pairs(entries: readonly (readonly [string, string])[], width = Infinity): string {
  const names = Math.max(...entries.map(([name]) => name.length));
  const available = Math.max(1, width - names - 2);
  return entries
    .map(([name, value]) => {
      const cut = isHex(value) ? cutMiddle(value, available) : cutEnd(value, available);
      return `${name.padEnd(names)}  ${cut}\n`;
    })
    .join('');
}

/** Wraps a text between words into lines of at most `width` cells. */
export function wrapped(text: string, width = Infinity): string {
  const lines = [''];
  for (const word of text.split(' ')) {
    const line = lines.at(-1)!;
    if (line === '') lines[lines.length - 1] = word;
    else if (fits(`${line} ${word}`, width)) lines[lines.length - 1] = `${line} ${word}`;
    else lines.push(word);
  }
  return `${lines.join('\n')}\n`;
}

export function bytes(value: number): string {
  return scaled(value, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB']);
}

/** @param value hashes per second. */
export function hashRate(value: number): string {
  return scaled(value, 1000, ['H/s', 'kH/s', 'MH/s', 'GH/s', 'TH/s']);
}

/** Formats a duration, such as "850 ms", "4.2 s", "3 min 5 s", "10 min", "2 h 10 min" or "5 d 3 h". */
export function duration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return withRest(minutes, 'min', seconds % 60, 's');
  const hours = Math.floor(minutes / 60);
  return hours < 24
    ? withRest(hours, 'h', minutes % 60, 'min')
    : withRest(Math.floor(hours / 24), 'd', hours % 24, 'h');
}

/** Formats an ISO timestamp for display, in UTC and to the second. */
export function moment(iso: string): string {
  return iso.replace('T', ' ').replace(/(\.\d+)?Z$/, 'Z');
}

/** Formats the local time of day, such as "12:04:07". */
export function clockTime(ms: number): string {
  const at = new Date(ms);
  return [at.getHours(), at.getMinutes(), at.getSeconds()].map((part) => String(part).padStart(2, '0')).join(':');
}

/** Shortens a hash to its first and last digits. Every command that takes an id accepts this form. */
export function shortHash(hash: string): string {
  return cutMiddle(printable(hash), SHORT_HASH_CELLS);
}

function withRest(value: number, unit: string, rest: number, restUnit: string): string {
  return rest === 0 ? `${value} ${unit}` : `${value} ${unit} ${rest} ${restUnit}`;
}

function scaled(value: number, base: number, units: readonly string[]): string {
  const power = value < base ? 0 : Math.min(units.length - 1, Math.floor(Math.log(value) / Math.log(base)));
  const amount = value / base ** power;
  return `${power > 0 && amount < 100 ? amount.toFixed(1) : Math.round(amount)} ${units[power]}`;
}

function isHex(text: string): boolean {
  return /^[\da-f]{20,}$/.test(text);
}

/** Formats a block's depth, such as "3 blocks deep". In a network with members, adds whether the block is final. */
export function depth(confirmations: number, final: boolean | null): string {
  const agreed = final === null ? '' : `, ${final ? 'final' : 'not final'}`;
  return `${plural(confirmations, 'block')} deep${agreed}`;
}
