import { afterEach, beforeEach, expect, it } from 'vitest';
import type { EntrySafety } from '../../client/answers.js';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { paymentSafetyText } from '../coins/payment-safety.js';
import { safetyText } from './safety-text.js';

const SAFETY: EntrySafety = {
  id: 'ab'.repeat(32),
  status: 'confirmed',
  block: { index: 4, hash: 'cd'.repeat(32) },
  confirmations: 6,
  final: null,
  hashes: 393_216,
  hashesPerSecond: 262_144,
  secondsToRedo: 1.5,
  minesAlways: false,
  chances: [1e-30, 0.1564, 1].map((chance, at) => ({ powerPercent: 10 + 20 * at, chance })),
  sentence: 'in English',
};

beforeEach(() => addTexts(readLanguage('de')));
afterEach(() => addTexts(readLanguage('en')));

it.each<[string, Partial<EntrySafety>, RegExp]>([
  ['in an idle network', {}, /^6 Blöcke schützen .* 390\.000 Versuchen.* 1,5 s\.$/],
  ['while all nodes mine', { minesAlways: true }, /etwa 0\s% mit 10\s%.*, 16\s% mit 30\s%.* und 100\s% mit 50/],
  ['when it is pending', { block: null }, /^Kein Block/],
  ['when it is final', { final: true }, /^Dieser Eintrag ist endgültig/],
  ['when it is not final yet', { final: false }, /^6 Blöcke .* noch nicht endgültig\.$/],
])('describes in German how safe an entry is %s', (_, change, text) => {
  expect(safetyText({ ...SAFETY, ...change })).toMatch(text);
});

it.each<[string, Partial<EntrySafety>, RegExp]>([
  ['in an idle network', {}, /^6 Blöcke schützen diese Zahlung.* 390\.000 Versuchen.*Outputs.* 1,5 s\.$/],
  ['while all nodes mine', { minesAlways: true }, /der Zahler .* überholen.* 16\s% mit 30\s%/],
  ['when it is pending', { block: null }, /^Diese Zahlung steht noch in keinem Block/],
])('describes in German how safe a payment is %s', (_, change, text) => {
  expect(paymentSafetyText({ ...SAFETY, ...change })).toMatch(text);
});
