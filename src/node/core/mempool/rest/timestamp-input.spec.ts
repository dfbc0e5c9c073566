import { expect, it } from 'vitest';
import { timestampSchema } from './timestamp-input.js';

it.each([
  ['Python', '2026-11-28T10:12:30.412345+00:00', '2026-11-28T10:12:30.412Z'],
  ['Go', '2026-11-28T11:12:30.412999999+01:00', '2026-11-28T10:12:30.412Z'],
  ['Go, without trailing zeros', '2026-11-28T10:12:30.4Z', '2026-11-28T10:12:30.400Z'],
  ['PostgreSQL', '2026-11-28 05:12:30.412345-05', '2026-11-28T10:12:30.412Z'],
  ['GNU date', '2026-11-28T15:42:30,412345678+0530', '2026-11-28T10:12:30.412Z'],
])('accepts a time as %s writes it', (_, text, meant) => {
  expect(timestampSchema.parse(text)).toBe(Date.parse(meant));
});

it.each([
  ['2026-11-28T10:12:30.412345', /no time zone/],
  ['2026-02-30T10:12:30+01:00', /expected a time/],
  ['2026-11-28T10:12:30+25:00', /expected a time/],
  ['1970-01-01T00:30:00+01:00', /expected a time/],
  [1_795_860_750.4, /like seconds/],
  [1_795_860_750_412_345, /like microseconds/],
  [1.79e18, /like nanoseconds/],
])('rejects %s with the reason', (timestamp, reason) => {
  expect(timestampSchema.safeParse(timestamp).error?.issues[0]?.message).toMatch(reason);
});
