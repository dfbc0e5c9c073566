import { resolve } from 'node:path';
import { shellQuote } from '../../src/common/shell-quote.js';

/** The `minichain` program of this checkout. */
export const LAUNCHER = resolve('scripts/minichain.mjs');

/** A shell command that runs these words, whatever characters they contain. */
export function shellCommand(...words: readonly string[]): string {
  return words.map(shellQuote).join(' ');
}

/** The shell command that runs `minichain` with this Node.js. */
export const MINICHAIN = shellCommand(process.execPath, LAUNCHER);
