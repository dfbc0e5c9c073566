import { expect, it } from 'vitest';
import { Turns } from '../../../base/common/time/turns.js';
import type { Peer } from '../peer.js';
import { BlockOrder, MAX_BLOCKS_AT_ONCE } from './block-order.js';

it('lets the event loop run while it works off the small blocks that waited behind a slow one', async () => {
  let iteration = 0;
  const defer = (task: () => void): void =>
    void setImmediate(() => {
      iteration += 1;
      task();
    });
  const order = new BlockOrder(new Turns(defer));
  const peer = {} as Peer;
  const slow = Promise.withResolvers<void>();
  const first = order.afterEarlier(peer, 1_000_000, () => slow.promise);
  const small = Array.from({ length: 1_000 }, () => order.afterEarlier(peer, 200, async () => iteration));
  slow.resolve();
  await first;
  const iterations = await Promise.all(small);
  const perIteration = [...Map.groupBy(iterations, (one) => one).values()].map(({ length }) => length);
  expect(Math.max(...perIteration)).toBe(MAX_BLOCKS_AT_ONCE);
  expect(iterations).toEqual(iterations.toSorted((one, other) => one - other));
});
