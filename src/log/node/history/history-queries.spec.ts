import { expect, it } from 'vitest';
import { entry } from '../../../../test/support/chain-builders.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import type { HistoryIndex } from './history-index.js';
import { HistoryQueries } from './history-queries.js';

it.each([2 ** 31 + 5, 2 ** 32 - 4])('finds the block of a time at height %i', (height) => {
  const tip = { height: 2 ** 32 - 2 };
  let reads = 0;
  // Each block has one entry, and its time is its height.
  const chain = {
    tip,
    nodeAt: (at: number) => ({ height: at }),
    isActive: () => true,
    blocks: { transactionsOf: () => [entry('one')].values() },
    state: {
      monotonicTimeAt(at: number) {
        if (++reads > 100) throw new Error('the search does not end');
        return at;
      },
    },
  };
  const queries = new HistoryQueries(chain as unknown as ChainService, { indexed: tip } as HistoryIndex);
  const found = [...queries.entries({ since: height, until: height + 2 })];
  expect(found.map((one) => one?.height)).toEqual([height, height + 1]);
});
