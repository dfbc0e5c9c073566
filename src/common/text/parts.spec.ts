import { expect, it } from 'vitest';
import { partsOf } from './parts.js';

const linkedBy = (links: string) => (one: string, other: string) =>
  links.includes(one + other) || links.includes(other + one);

it.each([
  ['', ['a', 'b', 'c', 'd']],
  ['ad dc', ['acd', 'b']],
  ['ac bd', ['ac', 'bd']],
  ['ad db bc ca', ['abcd']],
])('the links "%s" divide four nodes into %j', (links, expected) => {
  const parts = partsOf(['a', 'b', 'c', 'd'], linkedBy(links));
  expect(parts.map((part) => part.join(''))).toEqual(expected);
});

it('no path leads through a node that is not listed', () => {
  expect(partsOf(['a', 'c'], linkedBy('ab bc'))).toEqual([['a'], ['c']]);
});
