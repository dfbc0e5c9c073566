// Recognises orders that are valid, but probably not what the payer means. A payment cannot be taken back.
import { CENTS_PER_COIN, formatAmount } from '../../consensus/coins/amount.js';
import { CAST, practiceWallet } from '../../consensus/coins/wallet.js';
import type { ActivityItem, ActivityPage } from '../answers.js';
import { hexOf } from '../bytes.js';
import { shortKeyWarning } from './wallets.js';

const KEY_PART = /.{8}/g;
/** Fewer digits would too often match a key by chance. */
const MIN_KEY_START_DIGITS = 4;

export interface NamedWallet {
  readonly name: string;
  /** 64 lower-case hex digits. */
  readonly key: string;
}

export interface Recipient extends NamedWallet {
  readonly isPractice: boolean;
  readonly looksLikeShortKey?: boolean;
}

/** Reports whether a fee is probably a mistake, such as cents that were typed as coins. */
export function isHighFee(amountCents: number, feeCents: number): boolean {
  return feeCents > Math.max(amountCents, CENTS_PER_COIN);
}

/** Says in English why the fee is probably a mistake, if it is. */
export function doubtAboutFee(amountCents: number, feeCents: number): string | undefined {
  if (!isHighFee(amountCents, feeCents)) return undefined;
  return `the fee of ${formatAmount(feeCents)} is more than the amount of ${formatAmount(amountCents)}`;
}

/**
 * Finds a pending payment that differs from the order only in its lower fee. Nothing replaces a payment, so a payer who
 * wants to raise the fee would pay twice.
 * @param readPage reads the payer's activity, which begins with the pending items.
 */
export async function findCheaperPayment(
  order: { readonly recipientKey: string; readonly amountCents: number; readonly feeCents: number },
  readPage: (cursor: string | undefined) => Promise<ActivityPage>,
): Promise<ActivityItem | undefined> {
  const isCheaper = ({ kind, status, feeCents, recipients }: ActivityItem): boolean =>
    kind === 'sent' &&
    status === 'pending' &&
    (feeCents ?? 0) < order.feeCents &&
    recipients.some(({ owner, amountCents }) => owner === order.recipientKey && amountCents === order.amountCents);
  for (let cursor: string | undefined; ;) {
    const { items, next } = await readPage(cursor);
    const cheaper = items.find(isCheaper);
    if (cheaper !== undefined || next === null || items.at(-1)?.status !== 'pending') return cheaper;
    cursor = next;
  }
}

/** Says in English why the recipient is probably a mistake, if it is. */
export function doubtAboutRecipient(recipient: Recipient, known: readonly NamedWallet[]): string | undefined {
  if (isShortenedKey(recipient, known)) return shortKeyWarning(recipient.name);
  const meant = recipient.isPractice ? undefined : findSimilarWallet(recipient.key, known);
  if (meant === undefined) return undefined;
  return `the recipient is nearly the key of ${meant.name}, and nobody can spend what a mistyped key receives. That key is ${meant.key}`;
}

export function isShortenedKey(recipient: Recipient, known: readonly NamedWallet[]): boolean {
  if (recipient.looksLikeShortKey) return true;
  const start = recipient.name.toLowerCase();
  if (!recipient.isPractice || start.length < MIN_KEY_START_DIGITS) return false;
  return known.some(({ key }) => key.startsWith(start));
}

/**
 * Finds the wallet of which `key` is a mistyped copy: one that is shortened alike, or that shares two of its eight
 * parts. That survives six wrong, lost or added digits, and unrelated keys match less than once in a billion.
 */
export function findSimilarWallet(key: string, known: readonly NamedWallet[]): NamedWallet | undefined {
  if (known.some((wallet) => wallet.key === key)) return undefined;
  return known.find((wallet) => {
    const parts = wallet.key.match(KEY_PART) ?? [wallet.key];
    return key.startsWith(parts[0]) || parts.filter((part) => key.includes(part)).length >= 2;
  });
}

/** Returns the wallets of the fixed cast and of the nodes. */
export function practiceWallets(nodeIds: readonly string[]): NamedWallet[] {
  return [...CAST, ...nodeIds].map((name) => ({ name, key: hexOf(practiceWallet(name).key) }));
}
