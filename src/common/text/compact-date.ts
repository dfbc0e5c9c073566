const YEAR = String.raw`(19|2\d)\d\d`;
const MONTH = '(0[1-9]|1[0-2])';
const DAY = String.raw`(0[1-9]|[12]\d|3[01])`;
const HOUR = String.raw`([01]\d|2[0-3])`;
const YEAR_FIRST = String.raw`${YEAR}(${MONTH}([0-3]\d)?)?|\d\d${MONTH}${DAY}`;
const YEAR_LAST = String.raw`${DAY}${DAY}(${YEAR}|\d\d)`;
const COMPACT_DATE = new RegExp(`^(${YEAR_FIRST}|${YEAR_LAST})$`);
const COMPACT_HOUR = new RegExp(String.raw`^20\d\d${MONTH}${DAY}${HOUR}$`);
const COMPACT_TIME = new RegExp(String.raw`^20\d\d${MONTH}${DAY}(${HOUR}([0-5]\d){1,2})?$`);
const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;

/**
 * Detects a date without separators, such as 2026, 20260301, 260301 or 01032026. As seconds, it would be in 1970.
 * 2026030114 would be in early 2034, so it counts as a date only while that is over a year away. Midnight in UTC
 * never counts, because that is what the client sends for a day such as 2035-02-15.
 */
export function isCompactDate(time: string | number, nowMs = Date.now()): boolean {
  const timeMs = Number(time) * 1_000;
  if (COMPACT_HOUR.test(String(time))) return timeMs > nowMs + YEAR_MS && timeMs % DAY_MS !== 0;
  return COMPACT_DATE.test(String(time));
}

/**
 * Detects 20260301, 202603011430 and 20260301143000, which as milliseconds would be in 1970, 1976 and 2612. Shorter
 * forms pass, because programs use small numbers as fixed timestamps.
 */
export function isCompactTimestamp(timestampMs: number): boolean {
  return COMPACT_TIME.test(String(timestampMs));
}
