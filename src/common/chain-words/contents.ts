import { plural } from '../text/words.js';

/** What waits in a mempool, or follows a block's coinbase. */
export interface Contents {
  readonly entries: number;
  /** May be absent if there are none. */
  readonly payments?: number | undefined;
}

/** Counts the entries and the payments. A coinbase is neither. */
export function contentsOf(transactions: readonly { readonly kind: string }[]): { entries: number; payments: number } {
  const contents = { entries: 0, payments: 0 };
  for (const { kind } of transactions) {
    if (kind === 'payment') contents.payments++;
    else if (kind !== 'coinbase') contents.entries++;
  }
  return contents;
}

/** Splits a total that includes the payments, as the mempool's `transactions` does. */
export function splitTotal(total: number, payments = 0): Contents {
  return { entries: total - payments, payments };
}

export function totalOf({ entries, payments = 0 }: Contents): number {
  return entries + payments;
}

/** Returns an English text such as "2 entries", "12 payments" or "1 payment, 2 entries". */
export function describeContents({ entries, payments = 0 }: Contents, ifEmpty = '0 entries'): string {
  const ofEntries = plural(entries, 'entry', 'entries');
  if (payments === 0) return entries === 0 ? ifEmpty : ofEntries;
  return entries === 0 ? plural(payments, 'payment') : `${plural(payments, 'payment')}, ${ofEntries}`;
}
