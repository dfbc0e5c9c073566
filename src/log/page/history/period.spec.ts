import { expect, it } from 'vitest';
import { isPeriod, readPeriod } from './period.js';

it.each(['2026-03-03', '2026-03-03T00:00Z', '2026-03-03T01:00:00+01:00', '2026-03-03T01%3A00%2B01%3A00'])(
  'reads %s as midnight in UTC',
  (time) => {
    expect(readPeriod(`until=${time}`)).toEqual({ until: Date.UTC(2026, 2, 3) / 1_000 });
  },
);

it.each([
  'since=',
  'since=Tuesday',
  'since=2026-02-30',
  'since=2026-03-03T00:00',
  'until=1969-01-01',
  'since=2026-03-03&until=2026-03-03',
])('refuses %s', (text) => {
  expect(isPeriod(readPeriod(text))).toBe(false);
});
