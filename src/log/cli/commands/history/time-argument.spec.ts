import { expect, it } from 'vitest';
import { utcTime } from '../../../client/history/history-csv.js';
import { timeArgument } from './time-argument.js';

const NOW_MS = Date.parse('2026-03-10T08:00:00Z');

it.each([
  ['2026-03-01', '2026-03-01 00:00:00'],
  ['2026-03-01 9:30', '2026-03-01 09:30:00'],
  ['2026-03-01 14:30:05 UTC', '2026-03-01 14:30:05'],
  ['2026-03-01T14:30+01:00', '2026-03-01 13:30:00'],
  ['2026-03-01 14:30 -0530', '2026-03-01 20:00:00'],
  ['2026-03-01T14:30:00.250Z', '2026-03-01 14:30:01'],
  ['Yesterday', '2026-03-09 00:00:00'],
  ['90m', '2026-03-10 06:30:00'],
  ['2 days ago', '2026-03-08 08:00:00'],
  ['1772323200', '2026-03-01 00:00:00'],
])('reads %s', (text, time) => {
  expect(utcTime(timeArgument(text, NOW_MS))).toBe(time);
});

it.each([
  '2026-02-30',
  '2026-03-01 25:00',
  '03/01/2026',
  '2026',
  '20260301',
  '2026030114',
  '2 months',
  '2026-03-01-09:30',
  '2026-03-01 09:00-17:00',
  '2026-03-01 14:30.45',
  '',
])('refuses %j', (text) => {
  expect(() => timeArgument(text, NOW_MS)).toThrow('Write 2026-03-01');
});

it.each(['3M', ' 3 M ago'])('does not read %j as minutes', (text) => {
  expect(() => timeArgument(text, NOW_MS)).toThrow('months');
});
