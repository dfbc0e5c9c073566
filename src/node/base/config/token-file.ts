import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import { SCOPES, type Scope } from '../../../common/scope.js';
import type { NodeConfig } from './node-config.js';
import { whyUnreadable } from './wording.js';

/** The token in the setting `http.write_token` has no name of its own, so metrics show it under this name. */
export const UNNAMED_TOKEN = 'write_token';

const NAME = /^[A-Za-z0-9][\w.-]{0,30}$/;
const TOKEN = /^[!-~]{16,512}$/;
const QUOTES = /[\p{Quotation_Mark}`]/gu;
const OUTER_QUOTES = new RegExp(`^${QUOTES.source}|${QUOTES.source}[,;]?$`, 'gu');
/** A line's first words. There are at least two, because a token may itself begin with `key=`. */
const BEFORE_KEY = String.raw`^\s*(?:[^\s#]\S*\s+){2,}?`;
const KEY_FORMS = ['key="([^"]*)"', 'key=Q(.*?)Q', 'Qkey=(.*?)Q', String.raw`key=(\S*)`].join('|');
const KEY_WORD = new RegExp(
  String.raw`(${BEFORE_KEY})(?:${KEY_FORMS.replaceAll('Q', () => QUOTES.source)})(?!\S)`,
  'iu',
);
const KEY_ADVICE = 'write key=PATH once, and put a path with spaces in quotes';
const QUOTA = /^(\d+(?:\.\d+)?) ?([a-z]*)$/i;
const UNIT_BYTES = new Map(
  Object.entries({ '': 1, b: 1, kb: 1e3, mb: 1e6, gb: 1e9, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 }),
);

export interface NamedToken {
  readonly name: string;
  /** The token without quotes, and as it was typed. Quotes are valid in a token, so a program may be sending them. */
  readonly spellings: readonly string[];
  /** Undefined if the line names no scope. The token then has `admin`. */
  readonly scope: Scope | undefined;
  /** The daily quota in bytes, or undefined if there is none. */
  readonly dailyBytes: number | undefined;
  /** The absolute path of the key that signs the token's records. */
  readonly keyPath?: string | undefined;
}

export interface TokenLine {
  readonly text: string;
  /** Undefined for a comment or an empty line. */
  readonly token?: NamedToken | undefined;
}

export interface ParsedTokenFile {
  /** The valid lines. */
  readonly lines: TokenLine[];
  /** The first error, if there is one. */
  readonly problem: string | undefined;
  /** The words of the lines with errors, with and without their quotes. */
  readonly wrongWords: ReadonlySet<string>;
}

export type TokenSettings = Pick<NodeConfig['http'], 'writeToken' | 'writeTokensFile'>;

/** Reports whether writes need a token. A configured token file makes a token necessary even if the file is empty. */
export function needsToken({ writeToken, writeTokensFile }: TokenSettings): boolean {
  return writeToken !== undefined || writeTokensFile !== undefined;
}

/**
 * Reads `http.write_tokens_file`, whose lines are `NAME TOKEN [QUOTA] [scope=SCOPE] [key=PATH]`.
 * @returns the tokens, or what is wrong. The message quotes nothing from the file, because any word might be a token.
 */
export function readTokenFile(path: string): NamedToken[] | string {
  const lines = readTokenLines(path);
  return typeof lines === 'string' ? lines : lines.flatMap(({ token }) => token ?? []);
}

/** Like readTokenFile(), but keeps the text of every line, for commands that edit the file. */
export function readTokenLines(path: string): TokenLine[] | string {
  const file = parseTokenFile(path);
  return typeof file === 'string' ? file : (file.problem ?? file.lines);
}

/** Reads past errors. Returns a string only if the file cannot be read. */
export function parseTokenFile(path: string): ParsedTokenFile | string {
  let whole: string;
  try {
    whole = plainText(readFileSync(path)).toString('utf8').trimEnd();
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return `${whyUnreadable(error)}${isMissing ? '; `minichain token add` creates it' : ''}`;
  }
  const lines: TokenLine[] = [];
  const wrongWords = new Set<string>();
  let problem: string | undefined;
  for (const text of whole === '' ? [] : whole.split(/\r\n?|\n/)) {
    const token = readLine(text, dirname(path), lines);
    if (typeof token === 'string') {
      problem ??= `has an error in line ${lines.length + 1}: ${token}`;
      for (const word of text.split(/\s+/)) wrongWords.add(word).add(unquoted(word));
    } else lines.push({ text, token });
  }
  return { lines, problem, wrongWords };
}

/** Commas and semicolons are valid in a token, so a program may be sending them, and the file stays usable. */
export function strayPunctuationWarnings(tokens: readonly NamedToken[]): string[] {
  return tokens
    .filter(({ spellings: [bare = ''] }) => /[,;]$/.test(bare))
    .map(
      ({ name }) =>
        `the token "${name}" ends in a comma or semicolon, and is refused without it: ` +
        'remove that character in http.write_tokens_file and in any program that sends it',
    );
}

function readLine(text: string, folder: string, earlier: readonly TokenLine[]): NamedToken | string | undefined {
  const key = KEY_WORD.exec(text)?.slice(2).join('');
  const content = text
    .replace(KEY_WORD, '$1')
    .replace(/(^|\s)#.*/, '')
    .trim();
  if (content === '') return undefined;
  const words = content.split(/\s+/);
  if (key === '' || words.slice(2).some((word) => /key|^[.~]*[/\\]/i.test(word))) return KEY_ADVICE;
  const token = readTokenWords(words, earlier);
  if (typeof token === 'string') return key === undefined ? token : `${token}; ${KEY_ADVICE}`;
  if (token.scope === 'private' && key === undefined) return 'scope=private needs a signing key: add key=PATH';
  // Otherwise a rotation could end the signing unnoticed.
  if (earlier.some(({ token: other }) => other?.name === token.name && !other.keyPath !== !key)) {
    return 'all lines with this name need a key if one of them has one';
  }
  return { ...token, keyPath: key && resolve(folder, key) };
}

/** @returns the token that the words of one line describe, or what is wrong. */
export function readTokenWords(words: readonly string[], earlier: readonly TokenLine[] = []): NamedToken | string {
  const [name = '', bare, ...rest] = words.map(unquoted);
  const [, typed = ''] = words;
  if (bare === undefined) return 'write a name, a token, an optional daily quota and a scope, separated by spaces';
  if (!NAME.test(name)) return 'the name comes first, and has up to 31 letters, digits, dots, hyphens or underscores';
  if (name === UNNAMED_TOKEN) return `the name ${UNNAMED_TOKEN} is reserved for http.write_token`;
  if (!TOKEN.test(bare) && !TOKEN.test(typed)) {
    return 'the token comes second, and has 16 to 512 visible ASCII characters; `minichain token add` makes one';
  }
  const limits = readLimits(rest);
  if (typeof limits === 'string') return limits;
  const spellings = [...new Set([bare, typed])];
  for (const { token: other } of earlier) {
    if (other?.spellings.some((spelling) => spellings.includes(spelling))) return 'an earlier line has the same token';
    if (other?.name === name && other.dailyBytes !== limits.dailyBytes) {
      return 'an earlier line gives this name another quota';
    }
  }
  return { name, spellings, ...limits };
}

function readLimits(words: readonly string[]): Pick<NamedToken, 'dailyBytes' | 'scope'> | string {
  const isAboutScope = (word: string): boolean => /scope|read|write|admin|private/i.test(word);
  const given = words.filter(isAboutScope).join(' ').replaceAll(QUOTES, '').toLowerCase();
  const scope = SCOPES.find((each) => given === `scope=${each}`);
  if (given !== '' && scope === undefined) return 'write one of scope=read, scope=write, scope=admin and scope=private';
  const quota = words.filter((word) => !isAboutScope(word));
  const dailyBytes = quota.length === 0 ? undefined : bytesOf(quota.join(' '));
  if (Number.isNaN(dailyBytes)) return 'a quota is a number of bytes, such as 500000, 10MB or 1GiB';
  return { dailyBytes, scope };
}

function unquoted(word: string): string {
  return word.replaceAll(OUTER_QUOTES, '');
}

/** @returns the number of bytes in a size given as text, or NaN if the text is not a valid size. */
function bytesOf(text: string): number {
  const [, amount, unit = ''] = QUOTA.exec(text) ?? [];
  const unitBytes = UNIT_BYTES.get(unit.toLowerCase()) ?? NaN;
  // Reject a decimal point if the unit is bytes. "10.000" would be read as 10 bytes, but means ten thousand in many
  // countries.
  return unitBytes === 1 && amount?.includes('.') === true ? NaN : Math.floor(Number(amount) * unitBytes);
}
