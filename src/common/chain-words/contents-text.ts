import type { Contents } from './contents.js';
import { t, type TextName } from '../text/texts.js';

/** Like `describeContents`, in the page's language. */
export function contentsText({ entries, payments = 0 }: Contents, ifEmpty: TextName = 'tree.entries'): string {
  if (payments === 0) return t(entries === 0 ? ifEmpty : 'tree.entries', { n: entries });
  const ofPayments = t('payment.count', { n: payments });
  return entries === 0 ? ofPayments : `${ofPayments}, ${t('tree.entries', { n: entries })}`;
}
