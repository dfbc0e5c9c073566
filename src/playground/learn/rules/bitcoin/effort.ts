import { locale } from '../../../../common/text/texts.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import { workOf } from '../../../../consensus/target.js';
import { t } from '../../../../page/model/format.js';

const YEAR_SECONDS = 365.25 * 86_400;
const UNIT_SECONDS = { year: YEAR_SECONDS, day: 86_400, hour: 3_600, minute: 60 };

export const roughly = (value: number): number => Number(value.toPrecision(2));

/** Returns the hashes that a header with these bits takes on average, and how long they take at this speed. */
export function effortOf({ bits }: BlockHeader, perSecond: number): { hashes: number; time: string } {
  const hashes = Number(workOf(bits));
  return { hashes: roughly(hashes), time: longTime(hashes / perSecond) };
}

function longTime(seconds: number): string {
  // Intl's compact numbers lack the "de" that Spanish, French and Portuguese need before the unit.
  const years = roughly(seconds / YEAR_SECONDS);
  if (years >= 1e9) return t('rules.bitcoin.billionYears', { n: years / 1e9 });
  if (years >= 1e6) return t('rules.bitcoin.millionYears', { n: years / 1e6 });
  const [unit, size] = Object.entries(UNIT_SECONDS).find(([, one]) => seconds >= 2 * one) ?? ['second', 1];
  return roughly(seconds / size).toLocaleString(locale(), { style: 'unit', unit, unitDisplay: 'long' });
}
