import { expect, it } from 'vitest';
import { easyParams, genesisNode, mineOn, nodeOf } from '../../../../../test/support/chain-builders.js';
import { earliestBlockTime } from '../../../../consensus/check-header.js';
import { timelinessOf } from './timeliness.js';

const parent = genesisNode();

it.each([
  [0, 1, 'timely'],
  [600, 1, 'timely'],
  [-600, 1, 'timely'],
  [601, 1, 'wrong'],
  [-601, 1, 'wrong'],
  [600, 0, 'timely'],
  [601, 0, 'forced'],
  [-601, 0, 'wrong'],
])('a block %i s ahead of the clock and %i s after the earliest valid time is %s', (ahead, afterEarliest, expected) => {
  const time = earliestBlockTime(parent, easyParams) + afterEarliest;
  const block = nodeOf(mineOn(parent, [], { time }), parent);
  expect(timelinessOf(block, parent, easyParams, (time - ahead) * 1000)).toBe(expected);
});
