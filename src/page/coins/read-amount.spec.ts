import { expect, it } from 'vitest';
import { addTexts, t } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { readAmount } from './read-amount.js';

addTexts(readLanguage('en'));

it.each([
  ['2.50', 250],
  [' 2,5 ', 250],
  ['.5', 50],
  [',05', 5],
  ['1000', 100_000],
])('reads "%s"', (text, cents) => {
  expect(readAmount(text)).toEqual({ cents });
});

it.each(['1,000', '1.000', '1 000', '1.000,50', '1,000,000.5'])('does not guess what "%s" means', (text) => {
  expect(readAmount(text)).toEqual({ problem: t('money.pay.grouped') });
});

it.each(['', ',', '0', '0,001', '1,2,3', '-1', '1e3'])('refuses "%s"', (text) => {
  expect(readAmount(text)).toEqual({ problem: t('money.pay.badAmount') });
});

it('allows a fee of 0', () => {
  expect(readAmount('0,0', { isFee: true })).toEqual({ cents: 0 });
});
