import { expect, it } from 'vitest';
import { isCompactDate } from './compact-date.js';

it('tells dates without separators from seconds', () => {
  const dates = ['2026', '202603', 20_260_301, '260301', '01032026', '12312026'];
  expect([...dates, 0, 1, 86_400, 31_536_000, 1_772_323_200].filter(isCompactDate)).toEqual(dates);
});
