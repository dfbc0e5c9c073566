import { expect, it } from 'vitest';
import { contentsText } from './contents-text.js';
import { contentsOf, describeContents, splitTotal } from './contents.js';
import '../english.js';

it.each([
  [{ entries: 0 }, '0 entries'],
  [{ entries: 1, payments: 0 }, '1 entry'],
  [{ entries: 0, payments: 1_204 }, '1,204 payments'],
  [{ entries: 2, payments: 1 }, '1 payment, 2 entries'],
])('words %o as "%s"', (contents, text) => {
  expect(contentsText(contents)).toBe(text);
  expect(describeContents(contents)).toBe(text);
});

it('calls a block empty only if it has neither entries nor payments', () => {
  const textOf = (...kinds: string[]): string =>
    contentsText(contentsOf(kinds.map((kind) => ({ kind }))), 'tree.empty');
  expect(textOf('coinbase')).toBe('empty');
  expect([0, 1].map((payments) => describeContents({ entries: 0, payments }, 'empty'))).toEqual(['empty', '1 payment']);
  expect(textOf('coinbase', 'payment')).toBe('1 payment');
  expect(textOf('coinbase', 'payment', 'data', 'signed')).toBe('1 payment, 2 entries');
});

it('does not count the payments of a total as entries', () => {
  expect(contentsText(splitTotal(3, 2))).toBe('2 payments, 1 entry');
});
