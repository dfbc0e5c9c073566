import { privateEntryOf, type ShownEntry } from '../../../common/records/private-entry.js';
import type { TransactionView } from '../../../client/answers.js';
import { describePayment } from '../../../client/payments/wallets.js';
import { formatAmount } from '../../../consensus/coins/amount.js';
import { printable } from './format.js';

/** A summary is truncated to this length. */
const MAX_SUMMARY = 200;

/** Describes a transaction in one printable line: an entry's text, who pays whom, or who gets the reward. */
export function summaryOf(transaction: TransactionView, nameOf: (key: string) => string): string {
  const { kind, outputs: [reward] = [] } = transaction;
  if (kind === 'payment') return printable(describePayment(transaction, nameOf), MAX_SUMMARY);
  if (reward !== undefined) return `reward and fees → ${nameOf(reward.owner)} ${formatAmount(reward.amountCents)}`;
  return printable(shownText(transaction), MAX_SUMMARY);
}

/** Returns what people see in place of an entry's data. The result still needs printable(). */
export function shownText(entry: ShownEntry): string {
  const found = privateEntryOf(entry);
  return found === undefined ? (entry.data ?? '') : `private record by ${found.author}`;
}
