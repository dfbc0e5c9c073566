import { locale } from '../../common/text/texts.js';

export { count, list, rich, t } from '../../common/text/texts.js';

/** Formats a number for the current locale: "1.2", or "1,2" in German. */
function decimal(value: number, digits = 1): string {
  return value.toLocaleString(locale(), { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

/** Formats a duration, such as "4 ms", "1.2 s" or "3 min". */
export function duration(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 10_000) return `${decimal(ms / 1_000)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return `${Math.round(ms / 3_600_000)} h`;
}

/** By locale. Creating a format takes far longer than using it, and the messages show hundreds of times. */
const clockFormats = new Map<string, Intl.DateTimeFormat>();

/** Formats the local time of day to the millisecond, such as "12:04:07.132". */
export function clockTime(ms: number): string {
  const two = '2-digit';
  const format =
    clockFormats.get(locale()) ??
    new Intl.DateTimeFormat(locale(), { hour: two, minute: two, second: two, fractionalSecondDigits: 3 });
  clockFormats.set(locale(), format);
  return format.format(ms);
}

/** Formats a hash rate, such as "740 H/s" or "3.1 kH/s". */
export function hashRate(perSecond: number): string {
  if (perSecond < 1_000) return `${Math.round(perSecond)} H/s`;
  if (perSecond < 1e6) return `${decimal(perSecond / 1_000)} kH/s`;
  return `${decimal(perSecond / 1e6)} MH/s`;
}
