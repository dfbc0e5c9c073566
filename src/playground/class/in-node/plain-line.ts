/** Input is truncated to this length, which is far above the limit for any name or message. */
const MAX_READ = 2_000;

/**
 * Reduces untrusted text to one line. Removes invisible characters, direction overrides and stacks of combining marks.
 * Markup is kept, so callers must display the result as text.
 */
export function plainLine(input: string): string {
  return input
    .slice(0, MAX_READ)
    .toWellFormed()
    .replaceAll(/[\s\p{Z}]+/gu, ' ')
    .replaceAll(/[\p{C}\p{Default_Ignorable_Code_Point}\u2800\ufffd]/gu, '')
    .replaceAll(/(\p{M}{2})\p{M}+/gu, '$1')
    .replaceAll(/ +/g, ' ')
    .trim();
}

/** Splits text into user-perceived characters. An emoji with a skin tone counts as one. */
export function charactersOf(text: string): string[] {
  return Array.from(new Intl.Segmenter().segment(text), ({ segment }) => segment);
}
