import { processUser } from '../../../common/process/process-user.js';
import { closest } from './closest.js';
import { SECTIONS, SETTINGS, TOP_SECTIONS, type Setting } from './schema.js';
import { shownKey, codePointOf, firstInvisible } from './shown.js';

/**
 * A path setting longer than this is probably a private key that was pasted in place of its path, so it must not be
 * shown in messages. A P-256 key is 184 characters long.
 */
const MAX_PATH_CHARS = 150;

export function unknownSection(section: string, isTable: boolean): string {
  const near = didYouMean(section, TOP_SECTIONS);
  if (isTable && near !== '') return `[${shownKey(section)}]: no such section${near}`;
  const owner = ownersOf(section);
  if (owner !== undefined) return `${section}: belongs under ${owner}`;
  const inner = Object.keys(SECTIONS).find((name) => name.endsWith(`.${section}`));
  if (inner !== undefined) return `[${section}]: is written as [${inner}]`;
  const hint = near || `; the sections are ${TOP_SECTIONS.join(', ')}`;
  return `[${shownKey(section)}]: no such section${hint}`;
}

export function unknownKey(key: string, settings: readonly Setting[]): string {
  const owner = ownersOf(key);
  if (owner !== undefined) return `belongs under ${owner}`;
  const names = settings.map((setting) => setting.key);
  return `no such key${didYouMean(key, names) || `; the keys are ${names.join(', ')}`}`;
}

/** The sections that have this key, as in "[coins] or [lab]". */
function ownersOf(key: string): string | undefined {
  const sections = SETTINGS.filter((setting) => setting.key === key).map(({ section }) => `[${section}]`);
  return sections.length === 0 ? undefined : sections.join(' or ');
}

export function unknownVariable(variable: string): string {
  const names = SETTINGS.map((setting) => setting.variable);
  return `${shownKey(variable)}: no setting has this name${didYouMean(variable, names)}`;
}

/**
 * Common mistakes of users who do not know TOML or who copy it from a web page. Each rule has a pattern for the text at
 * the error position, and a hint. A rule with a `reason` applies only if the parser's message contains that text.
 */
const TOML_MISTAKES: readonly (readonly [rest: RegExp, hint: string, reason?: string])[] = [
  [/^[“”„‘’‚«»]|^["'][^"']*[”’]/, 'write straight quotes'],
  [/^```/, 'leave out the lines with ```'],
  [/^/, 'close the text with a quote', 'control characters are not allowed in strings'],
  [/^[,'’]\d/, 'write numbers without separators'],
  [/^\.\d/, 'a number needs a digit before its point: write 0.5 for .5', 'invalid value'],
  [/^\d+\s*[,}]/, 'write a point instead of the comma in a number, as in 5.50', 'illegal character in key'],
  [/^:/, 'write = after a key'],
  [/^(;|\/\/)/, 'a comment begins with #'],
  [/^/, 'before this, a comma or a closing bracket is missing', 'expected comma'],
  [/^[[{]/, 'before this, a closing bracket is missing', 'illegal character in key'],
  [/^\}/, 'write = and a value after a key', 'illegal character in key'],
  [/^[\w-]+\s*=/, 'in a list, write it in braces: { key = value }', 'invalid value'],
  [/^(yes|no|on|off|true|false)\b/i, 'write true or false'],
  [/^$/, 'a value or a closing bracket is missing', 'invalid value'],
  [/^/, 'write a path with backslashes between single quotes', 'escape'],
  [/^[A-Za-z~/]/, 'write text between quotes', 'invalid value'],
  // For an unquoted word such as `info`, the parser reads `inf` as a number and then expects the line to end.
  [/^[\w.:/-]+\s*(#|$)/, 'write text between quotes', 'end-of-line'],
];

/**
 * Returns a hint to append to a TOML syntax error, or ''.
 * @param rest the rest of the line from the error position on.
 */
export function tomlHint(rest: string, reason: string): string {
  // The parser points at the start of a bad value, so search the whole value for an invisible character.
  const invisible = firstInvisible(/^[ \t]*[^ \t#"']*/.exec(rest)?.[0] ?? '');
  if (invisible !== undefined) {
    const name = `U+${codePointOf(invisible)}`;
    return `; the invisible character ${name} is here, perhaps from a web page: delete it, or type an ordinary space`;
  }
  const hint = TOML_MISTAKES.find(([pattern, , only = '']) => pattern.test(rest) && reason.includes(only))?.[1];
  return hint === undefined ? '' : `; ${hint}`;
}

/**
 * Explains why a file could not be read. The text is worded so that an error message can put it after the file name.
 */
export function whyUnreadable(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') return 'is not UTF-8 text';
  if (code === 'ENOENT') return 'does not exist';
  if (code === 'EACCES') return `is not readable for ${processUser()}: chown it to that user, or chmod it`;
  return `cannot be read (${code === 'EISDIR' ? 'it is a directory' : code})`;
}

function didYouMean(word: string, candidates: readonly string[]): string {
  const suggestion = closest(word, candidates);
  return suggestion === undefined ? '' : `, did you mean ${suggestion}?`;
}

/** Reports whether a key was given instead of its path. If so, adds a problem that does not show the value. */
export function isContent(path: string, origin: string | undefined, problems: string[]): boolean {
  const isKey = path.includes('-----BEGIN') || path.length > MAX_PATH_CHARS;
  if (isKey) problems.push(`${origin}: must be the path of a file, not its content`);
  return isKey;
}
