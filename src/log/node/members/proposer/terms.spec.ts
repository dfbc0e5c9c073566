import { expect, it } from 'vitest';
import { genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { NO_PROGRESS, progressAfter, proposerOf, termOf } from './terms.js';

const genesis = genesisNode();
const first = nodeOf(mineOn(genesis), genesis);
const start = progressAfter(NO_PROGRESS, { block: genesis, round: 0 }, 0, 100);

it.each([
  ['in the first round', 1, { block: genesis, round: 0 }, 'bolt'],
  ['after a round with a new block', 2, { block: first, round: 1 }, 'bolt'],
  ['after a round that certified the same block', 2, { block: genesis, round: 1 }, 'corp'],
  ['after a round without a certificate', 2, { block: genesis, round: 0 }, 'corp'],
  ['after two failed rounds', 3, { block: genesis, round: 0 }, 'acme'],
])('selects the proposer %s', (_, round, base, proposer) => {
  expect(proposerOf(termOf(round, base), ['acme', 'bolt', 'corp'])).toBe(proposer);
});

it('selects a proposer when a new list version has fewer rounds than the chain has blocks', () => {
  expect([-4, -3, -2, -1, 0].map((term) => proposerOf(term, ['a', 'b', 'c'])).join('')).toBe('cabca');
});

it.each([
  ['no change', { block: genesis, round: 0 }, 0, []],
  ['a round without a certificate', { block: genesis, round: 0 }, 1, ['reached']],
  ['a new block', { block: first, round: 1 }, 1, ['certified', 'reached']],
  ['a certificate for the same block', { block: genesis, round: 1 }, 1, ['reached', 'term']],
  ['a certificate for a missing block', undefined, 1, ['reached']],
])('restarts the right clocks after %s', (_, base, round, restarted) => {
  const clocks = Object.entries(progressAfter(start, base, round, 200));
  expect(clocks.filter(([, { sinceMs }]) => sinceMs === 200).map(([name]) => name)).toEqual(restarted);
});
