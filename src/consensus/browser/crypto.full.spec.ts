import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { vectors } from '../../../test/support/bitcoin.js';
import { inBrowser, readCctv, readSpeccheck, validOf } from '../../../test/support/ed25519-vectors.js';
import { isSignedBy } from '../ed25519.js';
import { sha512 } from '../hash.js';

describe('Ed25519 edge cases in the browser', () => {
  const { Point } = ed25519;
  const P = Point.Fp.ORDER;
  const L = Point.Fn.ORDER;
  /** A multiple of the base point plus a point of small order. Either part may be zero. */
  const point = fc.record({
    scalar: fc.oneof({ arbitrary: fc.constant(0n), weight: 1 }, { arbitrary: fc.bigInt(1n, L - 1n), weight: 3 }),
    torsion: fc.oneof(fc.constant(Point.ZERO.toHex()), fc.constantFrom(...ED25519_TORSION_SUBGROUP)),
    isCanonical: fc.boolean(),
  });

  function encode({ scalar, torsion, isCanonical }: { scalar: bigint; torsion: string; isCanonical: boolean }): Buffer {
    const sum = Point.BASE.multiplyUnsafe(scalar).add(Point.fromHex(torsion));
    // Only a y below 19 has a second encoding.
    const offset = isCanonical || sum.y >= 19n ? 0n : P;
    return Buffer.from(numberToBytesLE(bytesToNumberLE(sum.toBytes()) + offset, 32));
  }

  it('give the same results as in a node for small and mixed orders, other encodings, S >= L and extra bytes', async () => {
    const results = new Set<boolean>();
    const flaws = fc.constantFrom('none', 'none', 'none', 'S + L', 'extra byte');
    const property = fc.property(point, point, flaws, fc.uint8Array(), (a, r, flaw, content) => {
      const [key, nonce, message] = [encode(a), encode(r), Buffer.from(content)];
      const k = bytesToNumberLE(sha512(Buffer.concat([nonce, key, message])));
      const s = ((r.scalar + k * a.scalar) % L) + (flaw === 'S + L' ? L : 0n);
      const signature = Buffer.concat([nonce, numberToBytesLE(s, flaw === 'extra byte' ? 33 : 32)]);
      const isValid = inBrowser(message, key, signature);
      expect(isValid).toBe(isSignedBy(message, key, signature));
      results.add(isValid);
    });
    await fc.assert(property, { numRuns: 200 });
    expect(results).toEqual(new Set([true, false]));
  });
});

describe.skipIf(vectors.isMissing)(`published Ed25519 edge cases in the browser${vectors.note}`, () => {
  it('give the same results as in a node', () => {
    for (const cases of [readCctv(), readSpeccheck()]) {
      expect(validOf(cases, inBrowser)).toEqual(validOf(cases, isSignedBy));
    }
  });
});
