import { locale } from '../../common/text/texts.js';
import { formatAmount } from '../../consensus/coins/amount.js';

/** Writes cents as "2.50", or "2,50" in German. Thousands are not grouped, so that the pay form accepts the result. */
export function amountText(cents: number): string {
  const decimalSign = (0.5).toLocaleString(locale()).charAt(1);
  return formatAmount(cents).replace('.', decimalSign);
}
