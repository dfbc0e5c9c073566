import { expect, it } from 'vitest';
import { canonicalQuery, problemOfQuery } from './query.js';

const author = (letter: string): string => `SHA256:${letter.repeat(43)}`;

it('accepts a query at its limits', () => {
  const authors = Array.from({ length: 16 }, () => author('a'));
  expect(problemOfQuery({ key: 'k'.repeat(256), authors, since: 0, until: 2 ** 32 })).toBeUndefined();
});

it.each([
  [{ key: '' }, 'a key is'],
  [{ key: 7 }, 'a key is'],
  [{ authors: author('a') }, 'fingerprints'],
  [{ authors: ['alice'] }, 'fingerprints'],
  [{ authors: Array.from({ length: 17 }, () => author('a')) }, 'up to 16'],
  [{ since: -1 }, 'whole seconds'],
  [{ since: 1.5 }, 'whole seconds'],
  [{ until: 2 ** 32 + 1 }, 'whole seconds'],
  [{ since: 5, until: 5 }, 'earlier than'],
])('rejects %j', (query, problem) => {
  expect(problemOfQuery(query)).toContain(problem);
});

it('gives equal queries the same canonical form', () => {
  const query = canonicalQuery({ until: 2, since: 0, authors: [author('a'), author('B'), author('a')], key: 'k' });
  expect(JSON.stringify(query)).toBe(`{"key":"k","authors":["${author('B')}","${author('a')}"],"since":0,"until":2}`);
  expect(canonicalQuery({ key: undefined, authors: [] })).toStrictEqual({});
});
