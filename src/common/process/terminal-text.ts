import { styleText } from 'node:util';

const UNSHOWN = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Makes untrusted text safe for a terminal. Control and bidirectional characters are escaped, so that an entry cannot
 * move the cursor or retitle the window. Text longer than `width` characters is truncated.
 */
export function printable(text: string, width = Infinity): string {
  const shown = text.replace(UNSHOWN, (character) =>
    character === '\n' ? '\\n' : `\\u{${character.codePointAt(0)!.toString(16)}}`,
  );
  const characters = Array.from(shown);
  return characters.length > width ? `${characters.slice(0, width - 1).join('')}…` : shown;
}

/**
 * Reports whether to use colours. Follows https://no-color.org and https://force-color.org. FORCE_COLOR takes
 * precedence over NO_COLOR, as it does in Node.js.
 */
export function hasColours(output: { readonly isTTY?: boolean }, env: Readonly<NodeJS.ProcessEnv>): boolean {
  if (env['FORCE_COLOR'] !== undefined) return env['FORCE_COLOR'] !== '0' && env['FORCE_COLOR'] !== 'false';
  return !env['NO_COLOR'] && output.isTTY === true && env['TERM'] !== 'dumb';
}

export function colour(name: Parameters<typeof styleText>[0], text: string): string {
  return styleText(name, text, { validateStream: false });
}
