import { hideSecrets } from '../common/text/hide-secrets.js';

/** Matches --token, also after an editor has turned its hyphens into a dash. */
const TOKEN_OPTION = /^[-–—]+token(?:=(.*))?$/is;

/**
 * Hides the tokens and passwords of a command line in an error message. Many messages quote an argument, and an address
 * or a token may have been typed in the place of any argument.
 */
export function hideArguments(message: string, argv: readonly string[]): string {
  let text = message;
  for (const [at, argument] of argv.entries()) {
    const option = TOKEN_OPTION.exec(argument);
    const token = option === null ? undefined : (option[1] ?? argv[at + 1]);
    if (token) text = text.replace(quoted(token), '***');
    const value = argument.replace(/^--[\w-]+=/, '');
    text = text.replaceAll(value, () => hideSecrets(value));
  }
  return text;
}

/** Matches a token only where a message quotes or lists it, because a token may also be an ordinary word. */
function quoted(token: string): RegExp {
  const literal = token.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return new RegExp(`(?<=['"=(]|, )${literal}(?=['",)])`, 'g');
}
