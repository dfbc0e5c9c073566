import { expect, it } from 'vitest';
import { areApart, disagreementOf, type Disagreement, type Evidence, type LinkedNode } from './disagreement.js';

it.each<[string, Evidence, Disagreement]>([
  ['connected nodes with equal work', { isApart: false, works: ['20', '20'] }, 'tie'],
  ['connected nodes with unequal work', { isApart: false, works: ['20', '30'] }, 'fork'],
  ['two equal branches and a heavier one', { isApart: false, works: ['20', '20', '30'] }, 'fork'],
  ['branches of unknown work', { isApart: false, works: [undefined, undefined] }, 'fork'],
  ['separated nodes with equal work', { isApart: true, works: ['20', '20'] }, 'split'],
  ['separated nodes with unequal work', { isApart: true, works: ['20', '30'] }, 'split'],
])('names the disagreement of %s', (_, evidence, expected) => {
  expect(disagreementOf(evidence)).toBe(expected);
});

const up = (nodeId: string, ...peerIds: string[]): LinkedNode => ({ nodeId, isDown: false, peerIds });
const down = (nodeId: string, ...peerIds: string[]): LinkedNode => ({ nodeId, isDown: true, peerIds });

it.each<[string, LinkedNode[], boolean]>([
  ['one cut link has a detour', [up('a', 'b'), up('b', 'a', 'c'), up('c', 'b')], false],
  ['all have banned one node', [up('a', 'b'), up('b', 'a'), up('c')], true],
  ['only one end lists a new link', [up('a'), up('b', 'a')], false],
  ['one node is down', [down('a'), up('b', 'c'), up('c', 'b')], false],
  ['the only bridge is down', [up('a', 'b'), down('b', 'a', 'c'), up('c', 'b')], true],
  ['only the first node was asked', [up('a', 'b'), { nodeId: 'b', isDown: false }], false],
  ['other peers may connect the sides', [up('a', 'x'), up('b', 'y')], false],
  ['only one side has other peers', [up('a', 'x'), up('b')], true],
  ['no node responds', [down('a')], false],
])('tells whether the nodes are apart if %s', (_, nodes, expected) => {
  expect(areApart(nodes)).toBe(expected);
});
