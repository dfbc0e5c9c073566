import { expect, it } from 'vitest';
import { linksOfShape, neighboursIn } from './lab-shapes.js';

it.each([
  ['line', 'abcd', 'ab bc cd'],
  ['ring', 'abcd', 'ab bc cd da'],
  ['star', 'abcd', 'ab ac ad'],
  ['ring', 'ab', 'ab'],
  ['ring', 'a', ''],
  ['star', 'a', ''],
] as const)('a %s of %s has the links "%s"', (name, nodeIds, links) => {
  expect(
    linksOfShape(name, nodeIds.split(''))
      ?.map((link) => link.join(''))
      .join(' '),
  ).toBe(links);
});

it('names the neighbours of a node, unless discovery decides', () => {
  expect(neighboursIn('ring', ['a', 'b', 'c', 'd'], 'a')).toEqual(['b', 'd']);
  expect(neighboursIn('free', ['a', 'b'], 'a')).toBeUndefined();
});
