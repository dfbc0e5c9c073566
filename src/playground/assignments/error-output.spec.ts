import { expect, it } from 'vitest';
import { withErrorLines } from './error-output.js';

it.each([
  [[], 'it ended: oops'],
  [['a note', 'oops', ''], 'it ended: oops'],
  [['a note', 'goodbye'], 'it ended: oops. Standard error: goodbye'],
  [['TypeError: x', '    at a.js:1', 'Node.js v24'], 'it ended: oops. Standard error: TypeError: x ... Node.js v24'],
])('adds what a reason lacks of %j', (lines, expected) => {
  expect(withErrorLines('it ended: oops', lines)).toBe(expected);
});
