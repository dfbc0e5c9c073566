import { expect, it } from 'vitest';
import { isCompactDate, isCompactTimestamp } from './compact-date.js';

it('tells dates without separators from seconds', () => {
  const dates = ['2026', '202603', 20_260_301, '260301', '01032026', '12312026', '123126', '311299'];
  expect([...dates, 0, 1, 86_400, 31_536_000, 1_772_323_200].filter((time) => isCompactDate(time))).toEqual(dates);
});

it('takes ten digits for a date and an hour, unless they are a plausible Unix time', () => {
  const times = ['2026030114', '2030010114', 1_901_010_100, 2_000_000_000, 2_147_483_647, 9_999_999_999];
  expect(times.filter((time) => isCompactDate(time, Date.UTC(2026, 2)))).toEqual(['2026030114', '2030010114']);
  expect(isCompactDate('2026030114', Date.UTC(2034, 0))).toBe(false);
});

it('accepts the start of every day of this century in seconds', () => {
  const days = Array.from({ length: 36_525 }, (_, day) => Date.UTC(2000, 0, 1 + day) / 1_000);
  expect(days.filter((time) => isCompactDate(time, Date.UTC(2026, 2)))).toEqual([]);
});

it('tells dates without separators from milliseconds', () => {
  const dates = [20_260_301, 202_603_011_430, 20_260_301_143_000];
  expect([...dates, 0, 2_000, 20_000_000, 1_772_323_200_000, 2_026_030_114_300].filter(isCompactTimestamp)).toEqual(
    dates,
  );
});
