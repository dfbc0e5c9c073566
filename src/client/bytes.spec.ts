import { expect, it } from 'vitest';
import { bytesOfHex, hexOf } from './bytes.js';

it('reads every byte from hex digits in either case', () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  expect(bytesOfHex(hexOf(bytes))).toEqual(bytes);
  expect(bytesOfHex(hexOf(bytes).toUpperCase())).toEqual(bytes);
});
