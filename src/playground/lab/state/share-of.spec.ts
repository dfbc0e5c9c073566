import { expect, it } from 'vitest';
import { shareOf } from './share-of.js';

it.each([
  ['all nodes get equal shares if none is listed', [], [25, 25, 25, 25]],
  ['unlisted nodes divide the remainder', [['a', 70]], [70, 10, 10, 10]],
  ['the share of a node that is not running goes to the other nodes', [['down', 40]], [25, 25, 25, 25]],
  ['a node with a share of 0 counts as listed', [['b', 0]], [33.33, 0, 33.33, 33.33]],
  [
    'unlisted nodes get nothing if the shares add up to 100',
    [
      ['a', 33.4],
      ['b', 33.3],
      ['c', 33.3],
    ],
    [33.4, 33.3, 33.3, 0],
  ],
  [
    'the remainder is unused if all nodes are listed',
    [
      ['a', 10],
      ['b', 10],
      ['c', 10],
      ['d', 10],
    ],
    [10, 10, 10, 10],
  ],
] as const)('%s', (_name, named, expected) => {
  const running = ['a', 'b', 'c', 'd'];
  expect(running.map((nodeId) => shareOf(nodeId, named, running))).toEqual(expected);
});
