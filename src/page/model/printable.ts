/**
 * Invisible characters: controls, direction marks, zero-width characters, tags, variation selectors and blank letters. Some of them
 * change how the surrounding text is rendered.
 */
const INVISIBLE = '[[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\p{Default_Ignorable_Code_Point}\\u2800]--[\\t\\n]]';
/**
 * Matches a letter from a script such as Arabic or Devanagari, where a zero-width joiner between two letters changes
 * their shape.
 */
const JOINING = '[[\\p{L}\\p{M}]--[\\p{scx=Latin}\\p{scx=Greek}\\p{scx=Cyrillic}\\p{scx=Common}]]';
const PICTURE = '\\p{Extended_Pictographic}';

/** Matches every invisible character. Joiners and emoji selectors that ordinary text needs are captured in group 1. */
const MARKS = new RegExp(
  `((?<=${PICTURE})[\\ufe0e\\ufe0f]|(?<=[\\d#*])\\ufe0f(?=\\u20e3)|(?<=[${PICTURE}\\p{Emoji_Modifier}\\ufe0f])\\u200d(?=${PICTURE})|(?<=${JOINING})[\\u200c\\u200d](?=${JOINING}))|${INVISIBLE}`,
  'gv',
);

const CONTROL_PICTURES = 0x2400;
const DELETE_PICTURE = '\u2421';
const SPACE_PICTURE = '\u2420';

/**
 * Makes untrusted text safe to display by replacing invisible and direction-changing characters with visible symbols.
 * Tabs, newlines, and the joiners within emoji and words are kept.
 */
export function printable(text: string): string {
  return text.toWellFormed().replace(MARKS, (character, joiner?: string) => {
    if (joiner !== undefined) return joiner;
    const code = character.codePointAt(0)!;
    if (code < 0x20) return String.fromCodePoint(CONTROL_PICTURES + code);
    if (code === 0x7f) return DELETE_PICTURE;
    return `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
  });
}

const characters = new Intl.Segmenter();
/**
 * Number of UTF-16 code units assumed to be enough for one visible character. A family emoji, for example, takes
 * eleven.
 */
const UNITS = 12;

/** Returns the first `length` characters of untrusted text on one line, followed by "…" if it was truncated. */
export function excerpt(text: string, length: number): string {
  // Segment only the start of a long text, since the rest cannot appear in the excerpt.
  const start = text.slice(0, UNITS * length + 1);
  const all = Array.from(characters.segment(start), ({ segment }) => segment);
  // The slice may have cut the last character in half.
  if (start !== text && all.length > 1) all.pop();
  const line = printable(all.slice(0, length).join('')).replace(/\s+/g, ' ');
  const isCut = start !== text || all.length > length;
  return (line === ' ' ? SPACE_PICTURE : line) + (isCut ? '…' : '');
}
