import { expect, it } from 'vitest';
import { miningText } from './mining-text.js';

it.each([
  ['off', 0, null, 'off'],
  ['off', 90, null, 'off, at most 90 hashes/s'],
  ['entries', 0, null, 'entries, as fast as it can'],
  ['always', 90, 35, 'always, at most 90 hashes/s, 35 % of the hash rate'],
] as const)('describes the mode %s with the hash rate %i and the share %s', (mode, hashRate, share, text) => {
  expect(miningText({ mode, hashRate, share })).toBe(text);
});
