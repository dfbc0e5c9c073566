import { expect, it } from 'vitest';
import { withLastChanged } from './last-character.js';

it.each([
  ['box', 'boy'],
  ['mine 🎉', 'mine x'],
  ['mine 👍🏽', 'mine x'],
  ['', 'x'],
])('changes the last character of "%s" as a whole', (text, changed) => {
  expect(withLastChanged(text)).toBe(changed);
});
