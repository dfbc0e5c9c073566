import { expect, it } from 'vitest';
import { comparePositions, historyLine } from './line.js';

it('writes one line with the fields in a fixed order, and no others', () => {
  const entry = { data: 'a\nb', final: true, author: null, id: 'ab', time: 3, index: 2, height: 1 };
  expect(historyLine(entry)).toBe('{"height":1,"index":2,"time":3,"id":"ab","author":null,"data":"a\\nb"}\n');
});

it('orders positions by height, then by index', () => {
  const ordered = [
    { height: 1, index: 2 },
    { height: 1, index: 10 },
    { height: 2, index: 1 },
  ];
  expect(ordered.toReversed().sort(comparePositions)).toEqual(ordered);
});
