import { expect, it } from 'vitest';
import { searchText } from './search-text.js';

it('does not miss a text whose charset the node could not convert, or was told wrongly', () => {
  expect(searchText({ text: 'A\0\0\0d\0\0\0a\0\0\0' }, { containing: 'Ada' }).kind).toBe('match');
  expect(searchText({ text: 'user ZoÃ«' }, { containing: 'Zoë' }).kind).toBe('match');
  expect(searchText({ text: Buffer.from('user Ada').toString('utf16le') }, { containing: 'Ada' }).kind).toBe('match');
});

it.each([
  ['Cyrillic in UTF-32', { text: '\x2f\x04\0\0\x3d\x04\0\0' }, 'Ян'],
  ['Korean in EUC-KR', { text: '', base64: Buffer.from('b9e6', 'hex').toString('base64') }, '방'],
])('reports that it cannot search %s', (_, content, containing) => {
  expect(searchText(content, { containing }).kind).toBe('unsearchable');
});

it.each(['Ada', 'Zoë', 'Ян', 'B'])('has no doubt that a readable text lacks %s', (containing) => {
  expect(searchText({ text: 'user 方 あ' }, { containing }).kind).toBe('none');
});

it.each([
  ['Alessandro', 'Maria D’Alessandro', 'longer-word'],
  ['Dominik', 'Dominikę Nowak', 'longer-word'],
  ['Sean O’Brien', "'Sean O''Brien'", 'match'],
  ["Sean O'Brien", 'Sean\u00A0O’Brien', 'match'],
])('finds %s in %s as a %s', (containing, text, kind) => {
  expect(searchText({ text }, { containing }).kind).toBe(kind);
});
