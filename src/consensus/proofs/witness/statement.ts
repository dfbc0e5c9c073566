import { RESERVED_KEY_PREFIX, keysOf } from '../../history/keys.js';
import type { BlockPlace } from '../work/header-tree.js';

/** How every statement begins, to the byte. */
export const STATEMENT_BEGINNING = 'minichain witness: block ';
const FORM =
  /^minichain witness: block (0|[1-9]\d{0,9}) is ([0-9a-f]{64})\. I checked it and all blocks before it\. I sign no other block \1\.$/;
/** Also what a program would not take for a statement, but a person might. */
const LIKE_A_STATEMENT = /^\s*minichain\s+witness\s*:/i;
const LIKE_AN_APPROVAL = /^\s*minichain\s+members\s*:/i;

/** The text by which a witness vouches for a block, as a signed entry. It has no line break at its end. */
export function statementOf({ height, hash }: BlockPlace): string {
  return `${STATEMENT_BEGINNING}${height} is ${hash}. I checked it and all blocks before it. I sign no other block ${height}.`;
}

/** The block that the text vouches for; undefined for any other text, also one that says the same in other words. */
export function readStatement(text: string): BlockPlace | undefined {
  const [, height, hash] = FORM.exec(text) ?? [];
  return hash === undefined ? undefined : { height: Number(height), hash };
}

/**
 * Why this text must not be signed as an ordinary entry; undefined if it may be. A key's owner who is asked to sign an entry must
 * not vouch for a block or a history, or approve a member list, by doing so.
 */
export function whyNotToSign(text: string): string | undefined {
  if (LIKE_AN_APPROVAL.test(text)) {
    return 'a text that begins with "minichain members:" is not signed, since it could approve a change of members: use `minichain member` for that, or other words';
  }
  if (keysOf(text).some((key) => key.startsWith(RESERVED_KEY_PREFIX))) {
    return `a text with a key that begins with "${RESERVED_KEY_PREFIX}" is not signed, since it could vouch for a history: use another key`;
  }
  if (!LIKE_A_STATEMENT.test(text)) return undefined;
  return 'a text that begins with "minichain witness:" is not signed, since it could vouch for a block: `minichain witness` does that; say it in other words';
}
