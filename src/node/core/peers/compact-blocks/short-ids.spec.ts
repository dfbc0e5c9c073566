import { describe, expect, it } from 'vitest';
import { hashFromBytes } from '../../../../consensus/codec.js';
import { shortIdAt, shortIdsOf } from './short-ids.js';

/** Returns a hash of 32 bytes that count up from `first`. */
const counting = (first: number): string => hashFromBytes(Buffer.from(Array.from({ length: 32 }, (_, n) => first + n)));

describe('short ids', () => {
  it("are the AES-128 encryption of the id's first 16 bytes under the block hash's first 16 bytes", () => {
    // The plain text 00112233... under the key 000102... is the example of FIPS 197, appendix C.1.
    const id = hashFromBytes(Buffer.from('00112233445566778899aabbccddeeff'.padEnd(64, '7'), 'hex'));
    expect(shortIdsOf(counting(0), [id]).toString('hex')).toBe('69c4e0d86a');
  });

  it('keep the order of the ids, and differ from block to block', () => {
    const ids = [counting(1), counting(2), counting(3)];
    const one = shortIdsOf(counting(4), ids);
    expect(ids.map((id) => shortIdAt(shortIdsOf(counting(4), [id]), 0))).toEqual(
      [0, 1, 2].map((n) => shortIdAt(one, n)),
    );
    const other = shortIdsOf(counting(5), ids);
    for (const position of [0, 1, 2]) expect(shortIdAt(other, position)).not.toBe(shortIdAt(one, position));
  });

  it.each([0, 1, 200])('take five bytes each, and differ, for a list of %d ids', (length) => {
    const ids = Array.from({ length }, (_, n) => counting(n));
    const shortIds = shortIdsOf(counting(0), ids);
    expect(shortIds).toHaveLength(5 * length);
    expect(new Set(ids.map((_, position) => shortIdAt(shortIds, position))).size).toBe(length);
  });
});
