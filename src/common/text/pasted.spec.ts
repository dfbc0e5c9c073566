import { describe, expect, it } from 'vitest';
import { matchesHashPart, foldText, readPastedHash, readPastedHeight } from './pasted.js';

const HASH = '00008e01e0b92fd2a1b2c3d4e5f60718293a4b5c6d7e8f901a2b3c4d5e6f0548';

describe('a pasted hash', () => {
  it.each([
    HASH,
    HASH.toUpperCase(),
    `0x${HASH}`,
    ` ${HASH}\n`,
    `"${HASH}"`,
    `\ufeff${HASH}\u200b`,
    `${HASH.slice(0, 32)} ${HASH.slice(32)}`,
    `“${HASH}”`,
    `(${HASH}).`,
    `block ${HASH},`,
    `http://localhost:8091/#/block/${HASH}`,
  ])('is read as the whole hash: %j', (text) => {
    expect(readPastedHash(text)).toEqual({ start: HASH, end: '', isWhole: true });
  });

  it.each(['00008e01', '00008e01…', '00008e01…0548', '00008e01...0548', '00008E01..0548', '0x00008e01'])(
    'matches the whole hash if it is shortened: %s',
    (text) => {
      const part = readPastedHash(text)!;
      expect(part.isWhole).toBe(false);
      expect(matchesHashPart(part, HASH)).toBe(true);
      expect(matchesHashPart(part, `1${HASH.slice(1)}`)).toBe(false);
    },
  );

  it.each(['', 'abc', 'hello', '…0548', `${HASH}0`, 'dead beef cafe g', `${HASH} ${HASH}`])(
    'is rejected: %j',
    (text) => {
      expect(readPastedHash(text)).toBeUndefined();
    },
  );
});

describe('a pasted height', () => {
  it.each([
    ['812', 812],
    [' 812 ', 812],
    ['1,204', 1204],
    ['#812', 812],
    ['Block 1,204', 1204],
    ["1'204", 1204],
    ['1\u202f204\u202f000', 1_204_000],
    ['http://localhost:8091/#/block/812', 812],
    ['0', 0],
    ['1,2', undefined],
    ['1.204', undefined],
    ["1,204'000", undefined],
    ['1e3', undefined],
    ['', undefined],
    ['-1', undefined],
    ['812a', undefined],
  ])('%j is %s', (text, height) => {
    expect(readPastedHeight(text)).toBe(height);
  });
});

it.each([
  ['accents', 'Mu\u0308ller.pdf', 'M\u00dcLLER.pdf'],
  ['blanks', 'Hello\u00a0 chain\n', 'hello chain '],
  ['quotes', 'it\u2019s \u201cright\u201d', `it's "right"`],
])('foldText ignores differences in %s', (_, one, other) => {
  expect(foldText(one)).toBe(foldText(other));
});
