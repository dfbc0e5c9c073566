import { expect, it } from 'vitest';
import { addTexts, type TextName } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { aboutPayment } from './wording.js';

const english = readLanguage('en');
addTexts(english);

it('calls a payment neither an entry nor a text', () => {
  // A network with coins has no members, and a payment has no segment for a text.
  const unseen = new Set(['proof.why.signers', 'proof.segment.text']);
  const names = Object.keys(english).filter((name) => name.startsWith('proof.') && !unseen.has(name));
  const texts = names.map((name) => aboutPayment(name as TextName, { n: 2 }));
  expect(texts.filter((text) => /\b(entry|text)\b/.test(text))).toEqual([]);
  expect(texts).toContain('the payment: 2 bytes');
  expect(texts).toContain('✓ The proof is valid.');
});
