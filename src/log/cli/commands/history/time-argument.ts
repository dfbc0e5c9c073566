import { InvalidArgumentError } from 'commander';
import { isCompactDate } from '../../../../common/text/compact-date.js';

const DAY_SECONDS = 86_400;
const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: DAY_SECONDS, w: 7 * DAY_SECONDS };
const AGE = /^(\d+) ?(s|sec|seconds?|m|min|minutes?|h|hours?|d|days?|w|weeks?)(?: ago)?$/;
/** The ends of `2026-03-01-09:30` and `2026-03-01 09:00-17:00` are times of day, so they must not match as zones. */
const DATE =
  /^(\d{4}-\d\d-\d\d)(?!-)(?:[t ](\d\d?:\d\d)(?:(:\d\d)(\.\d+)?)?)? ?(?:z|utc|([+-](?:0\d|1[0-2])|\+1[34]):?([0-5]\d)?)?$/;
/**
 * A Unix time in seconds. Shorter numbers are rejected, because they are more likely a year or a date without hyphens.
 */
const EPOCH_SECONDS = /^\d{9,10}$/;

/** Commander parser for a time. Returns seconds since the epoch. A time without a zone is in UTC. */
export function timeArgument(text: string, nowMs = Date.now()): number {
  if (/^\s*\d+ ?M\b/.test(text)) {
    throw new InvalidArgumentError('M means months in some tools and minutes in others. Write 90d, 90m or a date.');
  }
  const seconds = readTime(text.trim().toLowerCase(), Math.floor(nowMs / 1_000));
  if (seconds !== undefined) return seconds;
  throw new InvalidArgumentError(
    'Write 2026-03-01, "2026-03-01 14:30" (both UTC), 2026-03-01T14:30+01:00, today, yesterday, or an age such as 90m, 2h or 7d.',
  );
}

function readTime(text: string, now: number): number | undefined {
  const midnight = now - (now % DAY_SECONDS);
  if (text === 'now') return now;
  if (text === 'today') return midnight;
  if (text === 'yesterday') return midnight - DAY_SECONDS;
  if (EPOCH_SECONDS.test(text)) return isCompactDate(text, now * 1_000) ? undefined : Number(text);
  const [, amount, unit] = AGE.exec(text) ?? [];
  return unit === undefined ? readDate(text) : now - Number(amount) * UNIT_SECONDS[unit.charAt(0)]!;
}

function readDate(text: string): number | undefined {
  const [, day, clock = '00:00', second = ':00', fraction = '', zoneHours = '+00', zoneMinutes = '00'] =
    DATE.exec(text) ?? [];
  if (day === undefined) return undefined;
  const local = `${day}T${clock.padStart(5, '0')}${second}`;
  const asUtc = new Date(`${local}Z`);
  // Date accepts February 30 as a day in March, so check that the date survives a round trip.
  if (Number.isNaN(asUtc.getTime()) || !asUtc.toISOString().startsWith(local)) return undefined;
  // Block times are whole seconds, and --since is inclusive while --until is exclusive. Rounding up therefore does not
  // change which entries either option selects.
  return Math.ceil(Date.parse(`${local}${fraction}${zoneHours}:${zoneMinutes}`) / 1_000);
}
