// @build program
import { resolve } from 'node:path';
import { shellQuote } from '../../src/common/text/shell-quote.js';

/** The `minichain` program of this checkout. */
export const LAUNCHER = resolve('scripts/minichain.mjs');

/** Joins the words into a shell command, quoting them so that they may contain any characters. */
export function shellCommand(...words: readonly string[]): string {
  return words.map(shellQuote).join(' ');
}

/** The shell command that runs `minichain` with this Node.js. */
export const MINICHAIN = shellCommand(process.execPath, LAUNCHER);
