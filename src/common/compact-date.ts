const YEAR = String.raw`(19|2\d)\d\d`;
const MONTH = '(0[1-9]|1[0-2])';
const DAY = String.raw`(0[1-9]|[12]\d|3[01])`;
const COMPACT_DATE = new RegExp(String.raw`^(${YEAR}(${MONTH}([0-3]\d)?)?|\d\d${MONTH}${DAY}|${DAY}${DAY}${YEAR})$`);
const COMPACT_HOUR = new RegExp(String.raw`^202\d${MONTH}${DAY}([01]\d|2[0-3])$`);
const YEAR_MS = 365 * 86_400_000;

/**
 * Detects a date without separators, such as 2026, 20260301, 260301 or 01032026. As seconds, it would be in 1970.
 * 2026030114 would be in early 2034, so it counts as a date only while that is over a year away.
 */
export function isCompactDate(time: string | number, nowMs = Date.now()): boolean {
  if (COMPACT_HOUR.test(String(time))) return Number(time) * 1_000 > nowMs + YEAR_MS;
  return COMPACT_DATE.test(String(time));
}
