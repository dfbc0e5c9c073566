import { expect, it } from 'vitest';
import type { Link } from '../../../client/lab/links.js';
import { afterKills, byLinks, firstScore, nextScore, outcomeOf, type Score, type View } from './score.js';

/** Each letter is a node, and each pair of letters a link. */
function view(running: string, links: string): View {
  const pairs = links.match(/\w\w/g) ?? [];
  return { running: running.split(''), links: pairs.map((pair): Link => [pair[0]!, pair[1]!]) };
}

const RING = view('abcde', 'ab bc cd de ea');
const after = (...views: View[]): Score => views.reduce(nextScore, firstScore(RING));

it('counts a kill that leaves the network whole, and names the new link', () => {
  const score = after(view('bcde', 'bc cd de'), view('bcde', 'cb cd de be'));
  expect(score).toMatchObject({ kills: 1, parts: 1, newLinks: 1, latestLinks: [['b', 'e']] });
  expect(outcomeOf(score)).toBe('whole');
});

it('remembers the first split after it has healed, and after further kills', () => {
  const split = view('bde', 'de');
  expect(outcomeOf(after(split))).toBe('apart');
  const score = after(split, view('bde', 'de bd'), view('bd', 'bd'));
  expect(score).toMatchObject({ kills: 3, parts: 1, split: { kills: 2, parts: 2 } });
  expect(outcomeOf(score)).toBe('healed');
});

it('credits a split that has healed before the next view', () => {
  const score = after(view('bde', 'de bd'), view('bd', 'bd'));
  expect(score).toMatchObject({ kills: 3, parts: 1, newLinks: 1, split: { kills: 2, parts: 2 } });
  expect(outcomeOf(score)).toBe('healed');
});

it('counts each kill once, including those before the first view', () => {
  const score = afterKills(firstScore(RING, 1), ['a', 'c']);
  expect(score).toMatchObject({ kills: 3, parts: 2, split: { kills: 3 } });
  expect(nextScore(score, view('bde', 'de bd'))).toMatchObject({ kills: 3, parts: 1, split: { kills: 3 } });
});

it('does not take a node that is starting for a part, and counts its second death', () => {
  const restarted = [view('bcde', 'bc cd de'), view('abcde', 'bc cd de')];
  expect(after(...restarted)).toMatchObject({ parts: 1, split: undefined });
  expect(after(...restarted, RING, view('bcde', 'bc cd de')).kills).toBe(2);
});

it('has an outcome for the last node', () => {
  expect(outcomeOf(after(view('bde', 'de'), view('b', '')))).toBe('alone');
});

it('counts all new links, but keeps only the latest', () => {
  const score = after(view('abcde', 'ab bc cd de ea ac ad bd'), view('abcde', 'ab bc cd de ea ac ad bd be'));
  expect(score.newLinks).toBe(4);
  expect(score.latestLinks.map((link) => link.join(''))).toEqual(['be', 'ac', 'ad']);
});

it('orders the nodes by their links', () => {
  expect(byLinks(view('abcd', 'ab ac ad bc'))).toEqual(['d', 'b', 'c', 'a']);
});
