import { expect, it } from 'vitest';
import { searchText } from './search-text.js';

it('does not miss a text whose charset the node could not convert, or was told wrongly', () => {
  expect(searchText({ text: 'A\0\0\0d\0\0\0a\0\0\0' }, { containing: 'Ada' }).kind).toBe('match');
  expect(searchText({ text: 'user ZoÃ«' }, { containing: 'Zoë' }).kind).toBe('encoded');
});
