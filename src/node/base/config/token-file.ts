import { readFileSync } from 'node:fs';
import { plainText } from '../../../consensus/proofs/plain-text.js';
import type { NodeConfig } from './node-config.js';
import { whyUnreadable } from './wording.js';

/** The token in the setting `http.write_token` has no name of its own, so metrics show it under this name. */
export const UNNAMED_TOKEN = 'write_token';

const NAME = /^[A-Za-z0-9][\w.-]{0,30}$/;
const TOKEN = /^[!-~]{16,512}$/;
const QUOTA = /^(\d+(?:\.\d+)?) ?([a-z]*)$/i;
const UNIT_BYTES = new Map(
  Object.entries({ '': 1, b: 1, kb: 1e3, mb: 1e6, gb: 1e9, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 }),
);

export interface NamedToken {
  readonly name: string;
  readonly token: string;
  /** The daily quota in bytes, or undefined if there is none. */
  readonly dailyBytes: number | undefined;
}

export type TokenSettings = Pick<NodeConfig['http'], 'writeToken' | 'writeTokensFile'>;

/** Reports whether writes need a token. A configured token file makes a token necessary even if the file is empty. */
export function needsToken({ writeToken, writeTokensFile }: TokenSettings): boolean {
  return writeToken !== undefined || writeTokensFile !== undefined;
}

/**
 * Reads `http.write_tokens_file`, whose lines are `NAME TOKEN [QUOTA]`.
 * @returns the tokens, or what is wrong. The message quotes nothing from the file, because any word might be a token.
 */
export function readTokenFile(path: string): NamedToken[] | string {
  let text: string;
  try {
    text = plainText(readFileSync(path)).toString('utf8');
  } catch (error) {
    return whyUnreadable(error);
  }
  const tokens: NamedToken[] = [];
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const content = line.replace(/(^|\s)#.*/, '').trim();
    if (content === '') continue;
    const token = readLine(content, tokens);
    if (typeof token === 'string') return `has an error in line ${index + 1}: ${token}`;
    tokens.push(token);
  }
  return tokens;
}

function readLine(line: string, earlier: readonly NamedToken[]): NamedToken | string {
  const [name = '', token, ...quota] = line.split(/\s+/);
  if (token === undefined) return 'write a name, a token and an optional daily quota, separated by spaces';
  if (!NAME.test(name)) return 'the name comes first, and has up to 31 letters, digits, dots, hyphens or underscores';
  if (name === UNNAMED_TOKEN) return `the name ${UNNAMED_TOKEN} is reserved for http.write_token`;
  if (!TOKEN.test(token)) return 'a token has 16 to 512 visible ASCII characters; `openssl rand -hex 32` makes one';
  if (earlier.some((other) => other.token === token)) return 'an earlier line has the same token';
  const dailyBytes = quota.length === 0 ? undefined : bytesOf(quota.join(' '));
  if (Number.isNaN(dailyBytes)) return 'a quota is a number of bytes, such as 500000, 10MB or 1GiB';
  const isOtherQuota = earlier.some((other) => other.name === name && other.dailyBytes !== dailyBytes);
  return isOtherQuota ? 'an earlier line gives this name another quota' : { name, token, dailyBytes };
}

/** @returns the number of bytes in a size given as text, or NaN if the text is not a valid size. */
function bytesOf(text: string): number {
  const [, amount, unit = ''] = QUOTA.exec(text) ?? [];
  const unitBytes = UNIT_BYTES.get(unit.toLowerCase()) ?? NaN;
  // Reject a decimal point if the unit is bytes. "10.000" would be read as 10 bytes, but means ten thousand in many
  // countries.
  return unitBytes === 1 && amount?.includes('.') === true ? NaN : Math.floor(Number(amount) * unitBytes);
}
