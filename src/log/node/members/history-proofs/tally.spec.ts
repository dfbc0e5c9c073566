import { expect, it } from 'vitest';
import { describeMissingSignatures, tallyOf } from './tally.js';

const members = ['d', 'c', 'b', 'a'].map((name) => ({ name, key: name }));
const tally = (texts: Record<string, string>) => tallyOf(members, new Map(Object.entries(texts)));

it.each<[string, Record<string, string>, string | undefined, string[]]>([
  ['no statements', {}, undefined, ['', '', 'abcd']],
  ['too few statements', { a: 'x', b: 'x' }, undefined, ['ab', '', 'cd']],
  ['a quorum', { a: 'x', b: 'x', d: 'x' }, 'x', ['abd', '', 'c']],
  ['a quorum that outvotes the first member', { a: 'y', b: 'x', c: 'x', d: 'x' }, 'x', ['bcd', 'a', '']],
  ['a tie', { c: 'y', d: 'y', a: 'x', b: 'x' }, undefined, ['ab', 'cd', '']],
  ["a stranger's statement", { a: 'x', b: 'x', z: 'x' }, undefined, ['ab', '', 'cd']],
])('finds the signers, dissenters and missing members with %s', (_, texts, text, groups) => {
  const { agreed, signers, dissenters, missing } = tally(texts);
  expect(agreed).toBe(text);
  expect([signers, dissenters, missing].map((names) => names.join(''))).toEqual(groups);
});

it('a lack of signatures names who differs and who is missing', () => {
  const text = describeMissingSignatures(tally({ a: 'x', b: 'x', c: 'y' }));
  expect(text).toMatch(/by 3 of the members, and has 2; .* of c differs from that of a and b; .* statement by d /);
});
