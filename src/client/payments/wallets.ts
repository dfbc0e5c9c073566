// Wallets as people write and read them. Nodes know only keys.
import { hasPrivateKey } from '../../common/text/has-private-key.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { CAST, isWalletName, practiceWallet } from '../../consensus/coins/wallet.js';
import type { TransactionView } from '../answers.js';
import { checkArgument } from '../arguments.js';
import { bytesOfHex, hexOf } from '../bytes.js';
import { isUsableKey } from './is-usable-key.js';
import { MinichainError } from '../minichain-error.js';
import { keyOfLine } from '../entries/signing-key.js';

const KEY = /^[0-9a-f]{64}$/i;
/** Such a text is a valid name, but far more likely a key that lost or gained digits when it was pasted. */
const DAMAGED_KEY = /^(0x)?[0-9a-f]{16,}$|^\w*[0-9a-f]{32}\w*$/i;
/** Such a text is a name, but may be the start of a key. Short words such as "facade" are not suspected. */
const KEY_START = /^(0x)?([0-9a-f]{8,}|(?=.*\d)[0-9a-f]{6,})$/i;
const SHORT_KEY_DIGITS = 8;
const WHAT_WALLET = "use a name (ASCII letters, digits, - and _), a node's id or a public key";

/** A `key` is 64 lower-case hex digits. A `reason` omits the text, which may be a secret. */
export type WalletReading =
  | { readonly kind: 'practice'; readonly key: string; readonly looksLikeShortKey: boolean }
  | { readonly kind: 'key'; readonly key: string }
  | { readonly kind: 'none'; readonly reason: string };

/**
 * Decides which wallet a typed text means, for the client, the commands, scenarios and the page.
 * @param text a practice wallet's name, a node's id, 64 hex digits, or the line of a .pub file.
 * @param nodeIds the ids of the network's nodes. An id that is not also a valid name, such as `pi.local`, is accepted
 * only if it is listed, so that a file name or an amount in the wrong place never becomes a wallet.
 */
export function parseWallet(text: string, nodeIds: readonly string[] = []): WalletReading {
  if (isPracticeName(text, nodeIds)) {
    const looksLikeShortKey = KEY_START.test(text) && !isNodeId(text, nodeIds);
    return { kind: 'practice', key: hexOf(practiceWallet(text).key), looksLikeShortKey };
  }
  const key = KEY.test(text) ? bytesOfHex(text) : keyOfLine(text);
  if (key === undefined) return { kind: 'none', reason: whyNoWallet(text) };
  if (isUsableKey(key)) return { kind: 'key', key: hexOf(key) };
  return { kind: 'none', reason: 'this is not a valid Ed25519 key, so nobody could spend what it receives' };
}

/**
 * Returns the key of a wallet, as 64 lower-case hex digits.
 * @param text a practice wallet's name, a node's id, 64 hex digits, or the line of a .pub file.
 * @param nodeIds the ids of the network's nodes, without which an id such as `pi.local` is refused.
 * @throws MinichainError `bad-wallet`, which omits the text because it may be a secret.
 */
export function walletKeyOf(text: string, nodeIds: readonly string[] = []): string {
  checkArgument('wallet', text, 'a string');
  const wallet = parseWallet(text, nodeIds);
  if (wallet.kind === 'none') throw new MinichainError({ code: 'bad-wallet', detail: wallet.reason });
  return wallet.key;
}

/** Reports whether `parseWallet` would find a practice wallet, without deriving its key. */
export function isPracticeName(text: string, nodeIds: readonly string[] = []): boolean {
  // A peer chooses its own id, and must not divert payments by naming itself after a key.
  if (KEY.test(text)) return false;
  return isNodeId(text, nodeIds) || (isWalletName(text) && !DAMAGED_KEY.test(text));
}

/** The English warning for a name that `looksLikeShortKey`. */
export function shortKeyWarning(name: string): string {
  return `${name} looks like a shortened key, but is read as a name, which is another wallet: use all 64 hex digits of the key`;
}

/**
 * Returns a function that gives a key's name, or the shortened key if it belongs to none of the names.
 * @param names node ids and typed names, which are tried besides the fixed cast.
 */
export function walletNamer(names: Iterable<string> = []): (key: string) => string {
  const nameOfKey = new Map<string, string>();
  for (const name of new Set([...CAST, ...names])) {
    const key = hexOf(practiceWallet(name).key);
    if (!nameOfKey.has(key)) nameOfKey.set(key, name);
  }
  return (key) => nameOfKey.get(key) ?? shortKey(key);
}

export function shortKey(key: string): string {
  return `${key.slice(0, SHORT_KEY_DIGITS)}…`;
}

/** Describes a payment without its change, as in "alice → bob 5" or "alice → bob 5, carol 0.10". */
export function describePayment(
  { payer = '', outputs = [] }: Pick<TransactionView, 'payer' | 'outputs'>,
  nameOf: (key: string) => string,
): string {
  const toOthers = outputs.filter(({ owner }) => owner !== payer);
  // Change comes last, so the first output is what a wallet pays to itself.
  const shown = toOthers.length > 0 ? toOthers : outputs.slice(0, 1);
  const paid = shown.map(({ owner, amountCents }) => `${nameOf(owner)} ${formatAmount(amountCents)}`);
  return `${nameOf(payer)} → ${paid.join(', ')}`;
}

function isNodeId(text: string, nodeIds: readonly string[]): boolean {
  return nodeIds.some((id) => id.toLowerCase() === text.toLowerCase());
}

function whyNoWallet(text: string): string {
  if (hasPrivateKey(text)) return 'this is a private key: keep it secret, and use its .pub file';
  if (/^(SHA256|MD5):/i.test(text)) return 'a fingerprint does not contain the key: use the public key itself';
  if (/^(ssh|ecdsa|sk)-\S+\s/.test(text)) return 'this is not a single, complete Ed25519 key ("ssh-ed25519 AAAA...")';
  if (/^[0-9a-f]+(…|\.\.\.)[0-9a-f]*$/i.test(text)) return 'this key is shortened: use all of its 64 hex digits';
  if (!DAMAGED_KEY.test(text)) return `this is not a wallet: ${WHAT_WALLET}`;
  return `this looks like a damaged key: it has ${text.length} characters, and a key is 64 hex digits`;
}
