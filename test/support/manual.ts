import { readFileSync } from 'node:fs';

/** A fenced code block in a Markdown file. */
export interface Fence {
  readonly language: string;
  readonly text: string;
}

/** Returns the commands of the README's tour, with `program` for `./minichain`, and `url` for node 1's address. */
export function tourCommands(program: string, url = 'localhost:8091'): string[] {
  const tour = fencesOf('README.md').filter(({ text }) => text.includes('./minichain'));
  return tour
    .flatMap(({ text }) => text.trimEnd().split('\n'))
    .map((line) => line.replace('localhost:8091', url).replace('./minichain', () => program));
}

/** Returns the tour's commands that cause a fork, and those that end it. */
export function forkCommands(program: string): [partition: string, mine: string, heal: string] {
  const tour = tourCommands(program);
  const indexOf = (command: string): number => tour.findIndex((line) => line.startsWith(`${program} ${command}`));
  const [partition, heal, forks] = [indexOf('lab partition'), indexOf('lab heal'), indexOf('forks')];
  return [tour[partition]!, tour.slice(partition + 1, heal).join('\n'), tour.slice(heal, forks + 1).join('\n')];
}

/** Returns the fenced code blocks of a Markdown file, in order. */
export function fencesOf(page: string): Fence[] {
  const blocks = readFileSync(page, 'utf8').matchAll(/^( *)```(\w*)\n([^]*?)^\1```$/gm);
  return [...blocks].map(([, indent, language, text]) => ({
    language: language!,
    text: text!.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  }));
}

/** A block of shell commands, and the lines that the page shows as its output. */
export interface Example {
  readonly commands: string;
  readonly shown: readonly RegExp[];
}

/** Values that differ from run to run: times, hashes, addresses, durations, sizes, and large numbers such as nonces. */
const VARYING = [
  /(?:\d{4}-\d\d-\d\d[ T])?\d\d:\d\d:\d\d(?:\.\d+)?Z?/,
  /\b[\da-f]{8,}\b(?:…[\da-f]*)?/,
  /(?:localhost|127\.0\.0\.1):\d+/,
  // `lab messages` adds a duration to a message's size if the message was slow.
  /\d[\d,.]* (?:ms|s|B|KiB|MiB)\b(?:, [\d.]+ m?s\b)?/,
  /\d[\d,]{3,}/,
];
/** Values that also differ in an output below the comment `<!-- varies -->`: every number, and thus every node's id. */
const ANY_NUMBER = /\d[\d,.]*/;

/** Returns a page's `sh` blocks. A `text` block is the output of the last `sh` block above it in the same section. */
export function examplesOf(page: string): Example[] {
  const parts = readFileSync(page, 'utf8').matchAll(/^#+ |^(<!-- varies -->\s+)?( *)```(\w*)\n([^]*?)^\2```$/gm);
  const examples: { commands: string; shown: RegExp[] }[] = [];
  let shown: RegExp[] = [];
  for (const [, varies, indent, language, text] of parts) {
    if (text === undefined || language === 'sh') shown = [];
    if (language === 'sh') examples.push({ commands: text!.replaceAll(new RegExp(`^${indent}`, 'gm'), ''), shown });
    if (language !== 'text') continue;
    const lines = text!.split('\n').filter((line) => /[^\s…]/.test(line));
    shown.push(...lines.map((line) => patternOf(line, varies === undefined ? VARYING : [...VARYING, ANY_NUMBER])));
  }
  return examples;
}

/** Matches a shown line in real output, however that is aligned or wrapped. `…` matches any text within a line. */
function patternOf(line: string, values: readonly RegExp[]): RegExp {
  const tokens = new RegExp(`${values.map(({ source }) => `(${source})`).join('|')}|\\s*…\\s*|\\s+|.`, 'gu');
  const source = [...line.trim().matchAll(tokens)].map(([token, ...groups]) => {
    const value = values[groups.findIndex((group) => group !== undefined)];
    // A large number may be small in another run.
    if (value !== undefined) return `(?:${value.source}|\\d+)`;
    if (token.includes('…')) return '.*';
    return /\s/.test(token) ? '\\s+' : token.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&');
  });
  return new RegExp(`(?<!\\S)${source.join('')}(?!\\S)`, 'u');
}
