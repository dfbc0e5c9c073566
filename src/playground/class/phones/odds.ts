import { count, locale, t } from '../../../common/text/texts.js';

/** Probabilities above this value are described as "almost certain". */
const ALMOST_CERTAIN = 0.95;
/** Familiar fractions for describing probabilities of one half and above. */
const FRACTIONS = [
  [1, 2],
  [2, 3],
  [3, 4],
  [4, 5],
  [9, 10],
] as const;
const LONGEST_ODDS = 1_000;

/**
 * Describes the chance of finding a block within `seconds` in words, such as "about 1 in 3". The chance does not depend
 * on how long the phone has already mined.
 * @param tries the average number of hashes per block.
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

/** Returns the limit that a block's hash must stay below, as 64 hex digits. */
export function limitOf(tries: number): string {
  return ((1n << 256n) / BigInt(Math.ceil(tries))).toString(16).padStart(64, '0');
}

/** Formats a rounded number, such as "1.2 million", "350,000" or "48". */
export function roughly(value: number): string {
  if (value >= 1e6) return value.toLocaleString(locale(), { notation: 'compact', compactDisplay: 'long' });
  const unit = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, value))) - 1);
  return count(Math.round(value / unit) * unit);
}
