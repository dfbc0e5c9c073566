import { expect, it } from 'vitest';
import { fit, fitPayment, type Fits } from './fit-text.js';

const within =
  (chars: number): Fits =>
  (text) =>
    text.length <= chars;

it('cuts a text at its end', () => {
  expect(fit('hello world', within(11))).toBe('hello world');
  expect(fit('hello world', within(7))).toBe('hello…');
  expect(fit('by 72382258… today', within(13))).toBe('by 72382258…');
});

it.each([
  ['alice → bob 12.50', 17, 'alice → bob 12.50'],
  ['./grandmother → bob 12.50', 20, './grand… → bob 12.50'],
  ['node-3 → 72382258… 125,75', 18, '→ 72382258… 125,75'],
  ['alice → bob 5, carol 12.50', 21, 'alice → bob 5, …'],
  ['alice → own wallet 12.50', 14, '→ own w… 12.50'],
])('keeps the amount of "%s" whole within %d characters', (line, chars, expected) => {
  expect(fitPayment(line, within(chars))).toBe(expected);
});
