import { expect, it } from 'vitest';
import { bytesOfHex, concatBytes, hexOf } from './bytes.js';

it('reads every byte from hex digits in either case', () => {
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  expect(bytesOfHex(hexOf(bytes))).toEqual(bytes);
  expect(bytesOfHex(hexOf(bytes).toUpperCase())).toEqual(bytes);
});

it('ignores a final line break, and reads no bytes from a text that is not hex', () => {
  expect(['0aff\n', '0afg', '0af'].map((text) => [...bytesOfHex(text)])).toEqual([[10, 255], [], []]);
});

it('joins more parts than a function can take as arguments', () => {
  expect(concatBytes(Array<Uint8Array>(500_000).fill(Uint8Array.of(1)))).toHaveLength(500_000);
});
