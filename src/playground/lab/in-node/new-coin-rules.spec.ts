import { expect, it } from 'vitest';
import { DEFAULT_COIN_RULES } from '../../../consensus/coins/money.js';
import { newCoinRules } from './new-coin-rules.js';

const FIRST = { rewardCents: 1_250, halvingInterval: 5, maturity: 1 };

it.each([
  [{}, undefined, undefined],
  [{}, FIRST, FIRST],
  [{ coins: false }, FIRST, undefined],
  [{ coins: true }, undefined, DEFAULT_COIN_RULES],
  [{ maturity: 7 }, undefined, { ...DEFAULT_COIN_RULES, maturity: 7 }],
  [{ rewardCents: 800 }, FIRST, { ...FIRST, rewardCents: 800 }],
])('the request %j after a first chain with %j gives %j', (request, first, rules) => {
  expect(newCoinRules(request, first)).toEqual(rules);
});

it('refuses parameters without coins, and rules that create none', () => {
  expect(() => newCoinRules({ coins: false, maturity: 1 }, FIRST)).toThrow('a chain without coins');
  expect(() => newCoinRules({ rewardCents: 1, halvingInterval: 1 }, undefined)).toThrow('creates no coins');
});
