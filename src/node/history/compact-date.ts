const YEAR = String.raw`(19|2\d)\d\d`;
const MONTH = '(0[1-9]|1[0-2])';
const DAY = String.raw`(0[1-9]|[12]\d|3[01])`;
const COMPACT_DATE = new RegExp(String.raw`^(${YEAR}(${MONTH}([0-3]\d)?)?|\d\d${MONTH}${DAY}|${DAY}${DAY}${YEAR})$`);

/** Detects a date without separators, such as 2026, 20260301, 260301 or 01032026. As seconds, it would be in 1970. */
export function isCompactDate(time: string | number): boolean {
  return COMPACT_DATE.test(String(time));
}
