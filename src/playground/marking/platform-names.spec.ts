import { expect, it } from 'vitest';
import { platformNameOf } from './platform-names.js';

it.each([
  ['7_4713_9021_mine.py', '7_4713'],
  ['12_LATE_4713_9021_mine.py', '12_4713'],
  ['2026_4713_text.html', '2026_4713'],
  ['1_team_4713_9021_mine.py', '1_team_4713'],
  ['7_4713_9021_2026_03_01_notes.py', '7_4713'],
  ['team_1_4713_9021_mine.py', 'team_1_4713'],
  ['3_1_LATE_4713_9021_mine.py', '3_1_4713'],
  ['team_12_4713_text.html', 'team_12_4713'],
  ['doejane_12_9021_mine.py', 'doejane_12'],
  ['doejane_12_9021_1_intro.py', 'doejane_12'],
  ['doejane_12_9021_2026_notes.py', 'doejane_12'],
  ['_4713_9021_mine.py', '_4713'],
  ['LATE_anon_aB3xZ_41_mine.py', 'anon_aB3xZ'],
  ['2026_03_01_ada.py', undefined],
  ['2026_3_1_ada.py', undefined],
  ['26_03_01_ada.py', undefined],
  ['01_03_2026_ada.py', undefined],
  ['20260301_14_30_ada.py', undefined],
  ['2026-03-01_14_30_ada.py', undefined],
])('gives %s to the Canvas student %s', (name, student) => {
  expect(platformNameOf({ kind: 'unusable', name, reason: '' })?.student).toBe(student);
});
