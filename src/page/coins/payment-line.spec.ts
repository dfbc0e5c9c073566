import '../../common/english.js';
import { expect, it, vi } from 'vitest';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { feeOf } from './payment-line.js';

// The names need a browser's storage.
vi.mock('./names.js', () => ({}));
addTexts(readLanguage('en'));

const KEY = 'ab'.repeat(32);

function feeWith(feeCents: number, inputCount: number): string | undefined {
  const inputs = Array.from({ length: inputCount }, (_, index) => ({ id: KEY, index, amountCents: 100 }));
  return feeOf({ payer: KEY, inputs, outputs: [{ owner: KEY, amountCents: 1 }], feeCents });
}

it('shows why a small payment comes before a large one with a higher fee', () => {
  // The payments have 172 and 238 bytes.
  expect([feeWith(30, 1), feeWith(31, 3)]).toEqual(['fee 0.30 (1.74 per kB)', 'fee 0.31 (1.30 per kB)']);
});
