import { count, locale, t } from '../../../common/texts.js';

/** Above this nobody should bet against it. */
const ALMOST_CERTAIN = 0.95;
/** Above one in two, fractions that people use. */
const FRACTIONS = [
  [1, 2],
  [2, 3],
  [3, 4],
  [4, 5],
  [9, 10],
] as const;
const LONGEST_ODDS = 1_000;

/**
 * How likely it is to find a block within some time, in words: "about 1 in 3". It is the same however long one has tried before.
 * @param tries how many a block takes on average.
 */
export function oddsInWords(triesPerSecond: number, tries: number, seconds: number): string {
  const chance = 1 - Math.exp((-triesPerSecond * seconds) / tries);
  if (chance > ALMOST_CERTAIN) return t('phone.odds.certain');
  if (chance < 1 / LONGEST_ODDS) return t('phone.odds.less', { whole: LONGEST_ODDS });
  const few = Math.round(1 / chance);
  if (few > 2) return t('phone.odds.about', { part: 1, whole: few });
  const distance = ([part, whole]: (typeof FRACTIONS)[number]): number => Math.abs(part / whole - chance);
  const [part, whole] = FRACTIONS.reduce((best, each) => (distance(each) < distance(best) ? each : best));
  return t('phone.odds.about', { part, whole });
}

/** A block's hash is below this: 64 hex digits. */
export function limitOf(tries: number): string {
  return ((1n << 256n) / BigInt(Math.ceil(tries))).toString(16).padStart(64, '0');
}

/** "1.2 million", "350,000", "48" */
export function roughly(value: number): string {
  if (value >= 1e6) return value.toLocaleString(locale(), { notation: 'compact', compactDisplay: 'long' });
  const unit = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, value))) - 1);
  return count(Math.round(value / unit) * unit);
}
