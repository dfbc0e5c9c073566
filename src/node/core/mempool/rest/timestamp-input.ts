import { z } from 'zod';
import { isCompactTimestamp } from '../../../../common/text/compact-date.js';
import { MAX_TIMESTAMP_MS } from '../../../../consensus/data-transaction.js';
import { expected } from '../../../base/common/http/http-input.js';

const WHAT_TIMESTAMP =
  `a time such as "2026-01-01T00:00:00.000Z", or whole milliseconds since 1970, ` +
  `from 1970-01-01T00:00:00.000Z (0) to ${new Date(MAX_TIMESTAMP_MS).toISOString()} (${MAX_TIMESTAMP_MS})`;

/**
 * Matches an RFC 3339 date and time. Also accepts UTC offsets of the forms +0100 and +01, which `date`, Java and
 * PostgreSQL write.
 */
const DATE_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))?(Z|[+-]\d\d(?::?\d\d)?)?$/i;

/** The time of a posted entry, as milliseconds since the epoch. */
export const timestampSchema = z
  .unknown()
  .transform((timestamp, context): number => {
    const timestampMs = typeof timestamp === 'string' ? parseTime(timestamp) : timestamp;
    const hint = hintFor(timestamp);
    if (isInRange(timestampMs) && hint === '') return timestampMs;
    const message = expected(WHAT_TIMESTAMP)({ input: timestamp }) + hint;
    context.issues.push({ code: 'custom', input: timestamp, message });
    return z.NEVER;
  })
  .meta({
    openapi: {
      oneOf: [
        { type: 'string', format: 'date-time' },
        { type: 'integer', minimum: 0, maximum: MAX_TIMESTAMP_MS },
      ],
      description:
        "Time of the entry, either with `Z` or an offset, or in whole milliseconds since 1970. Fractions of a millisecond are dropped. Defaults to this node's current time.",
    },
  });

function isInRange(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= MAX_TIMESTAMP_MS;
}

function parseTime(text: string): number | undefined {
  const [, date, time, fraction = '', zone] = DATE_TIME.exec(text) ?? [];
  if (zone === undefined) return undefined;
  const local = `${date}T${time}.${fraction.padEnd(3, '0').slice(0, 3)}`;
  // Date.parse reads 30 February as 2 March, so reject a date that does not survive a round trip.
  if (new Date(`${local}Z`).toJSON() !== `${local}Z`) return undefined;
  const offset = zone.toUpperCase() === 'Z' ? 'Z' : `${zone.slice(0, 3)}:${zone.slice(3).slice(-2) || '00'}`;
  return Date.parse(local + offset);
}

/** Returns a hint about a common mistake to append to the error message, or ''. */
function hintFor(timestamp: unknown): string {
  if (typeof timestamp === 'string') {
    const match = DATE_TIME.exec(timestamp);
    return match !== null && match[4] === undefined
      ? ', which has no time zone: add Z or an offset such as +01:00'
      : '';
  }
  if (typeof timestamp !== 'number') return '';
  if (isCompactTimestamp(timestamp)) return ', which looks like a date without separators';
  // These ranges cover the years 2001 to 2286 in each unit.
  if (timestamp >= 1e9 && timestamp < 1e10) return ', which looks like seconds';
  if (timestamp >= 1e15 && timestamp < 1e16) return ', which looks like microseconds';
  return timestamp >= 1e18 && timestamp < 1e19 ? ', which looks like nanoseconds' : '';
}
