import { expect, it } from 'vitest';
import { matcherOf } from './search.js';

it('finds a payment by its id, its payer and its recipients', () => {
  const [id, payer, owner, stranger] = ['1a'.repeat(32), '2b'.repeat(32), '3c'.repeat(32), '4d'.repeat(32)];
  const payment = { id, data: null, salt: null, payer, outputs: [{ owner }] };
  const found = [id, payer, owner.slice(0, 8), stranger].map((query) => matcherOf(query).matchesEntry(payment));
  expect(found).toEqual([true, true, true, false]);
});
