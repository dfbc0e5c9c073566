import { expect, it } from 'vitest';
import { keyWarningOf, keysOf } from './entry-keys.js';

const entry = (key: unknown): string => JSON.stringify({ key });

it('limits a key by its bytes, not its characters', () => {
  expect(keysOf(entry('é'.repeat(128)))).toHaveLength(1);
  expect(keysOf(entry(`${'é'.repeat(128)}a`))).toEqual([]);
});

it('accepts only the white space of JSON before the object', () => {
  expect(keysOf(` \t\r\n${entry('a')}`)).toEqual(['a']);
  expect(keysOf(`\uFEFF${entry('a')}`)).toEqual([]);
});

it('does not normalise keys', () => {
  expect(keysOf(entry(['\u00E9', 'e\u0301', 'A', 'a']))).toHaveLength(4);
});

it.each([entry('a'), entry(['a', 'b']), '{"other":1}', '{"key":', 'plain text'])('does not warn about %s', (text) => {
  expect(keyWarningOf(text)).toBeUndefined();
});

it.each([
  [4711, 'without a key'],
  [null, 'without a key'],
  [[], 'without a key'],
  [['a', 1], 'only some of its keys'],
  ['a b c d e f g h i'.split(' '), 'only some of its keys'],
])('warns about the key %j', (key, effect) => {
  expect(keyWarningOf(entry(key))).toContain(effect);
});

it.each([
  [`\uFEFF${entry('a')}`, 'byte order mark'],
  [`\0${entry('a')}`, 'invisible character'],
  ['{"bar": NaN, "key": "a"}', 'not valid JSON'],
  ["{'key': 'a'}", 'not valid JSON'],
  [entry('a') + entry('b'), 'not valid JSON'],
])('warns that %j only looks as if it had a key', (text, cause) => {
  expect([keysOf(text), keyWarningOf(text)]).toEqual([[], expect.stringContaining(cause)]);
});
