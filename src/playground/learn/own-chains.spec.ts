import { expect, it, vi } from 'vitest';
import { purposeOf, type Chain } from './own-chains.js';

// Only the page's build has the module of lazily loaded texts.
vi.mock('../../page/language/language.jsx', () => ({}));

const coins = (halvingInterval: number): Partial<Chain> => ({
  coins: { rewardCents: 5_000, halvingInterval, maturity: 3 },
});

it.each([
  ['blocks', {}],
  ['money', coins(10)],
  ['network', { outbound: 2 }],
  ['wallets', coins(1_000)],
  ['sandbox', coins(210_000)],
])('the rules of "%s" identify a chain that 2.1 has stored, but no other', (purpose, rules) => {
  const purposeWith = (lesson: Chain['lesson']): string | undefined => purposeOf({ ...rules, lesson } as Chain);
  expect(purposeWith({ returnsTo: 'minichain' })).toBe(purpose);
  expect(purposeWith({ returnsTo: 'minichain', name: 'newer' })).toBe('newer');
  expect(purposeWith(undefined)).toBeUndefined();
});
