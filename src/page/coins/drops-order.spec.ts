import { expect, it } from 'vitest';
import { latestFirst } from './drops-order.js';
import type { Drop } from './drops.js';

const dropOf = (id: string, conflictsWith?: string): Drop => ({ payment: { id, conflictsWith } }) as Drop;

it('lists new drops before older ones, and among them the payment with a rival first', () => {
  const before = [dropOf('b', 'rival'), dropOf('a', 'rival')];
  const drops = [dropOf('child'), dropOf('parent', 'rival'), ...before.toReversed()];
  expect(latestFirst(drops, before).map(({ payment }) => payment.id)).toEqual(['parent', 'child', 'b', 'a']);
});
