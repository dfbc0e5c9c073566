import { createPublicKey, verify } from 'node:crypto';
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import sodium from 'sodium-native';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { vectors } from '../../../../test/support/bitcoin.js';
import { inBrowser, readCctv, readSpeccheck, validOf } from '../../../../test/support/ed25519-vectors.js';
import type { SignatureCase, Verify } from '../../../../test/support/ed25519-vectors.js';
import { brokenRule } from '../../../../test/support/rule-code.js';
import { checkPublicKey, checkSignatureEncoding, isSignedBy } from '../../../consensus/ed25519.js';
import { sha512 } from '../../../consensus/hash.js';
import { useLibsodium } from './libsodium.js';
import { SignatureThread } from './signature-thread.js';

const { Point } = ed25519;
const [P, L] = [Point.Fp.ORDER, Point.Fn.ORDER];
const TORSION = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex));
const SIGN_BIT = 2n ** 255n;
const bytesOf = (value: bigint): Buffer => Buffer.from(numberToBytesLE(value, 32));

/** The verdict of release 1.1: its rule for points, and then OpenSSL. It must not follow changes of the sources. */
const inRelease: Verify = (message, key, signature) => {
  const y8 = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
  const ys = [key, signature.subarray(0, 32)].map((point) => bytesToNumberLE(point) % SIGN_BIT);
  if (ys.some((y) => y >= P || [0n, 1n, P - 1n, y8, P - y8].includes(y))) return false;
  const der = Buffer.concat([Buffer.from('302a300506032b6570032100', 'hex'), key]);
  return verify(null, message, createPublicKey({ key: der, format: 'der', type: 'spki' }), signature);
};

/** An encoded point, and the multiple of the base point in it. */
interface Known {
  readonly bytes: Buffer;
  readonly scalar: bigint;
}

/** The multiple of the base point plus each of the 8 points of small order. */
function cosetOf(scalar: bigint): Known[] {
  const point = Point.BASE.multiplyUnsafe(scalar);
  return TORSION.map((torsion) => ({ bytes: Buffer.from(point.add(torsion).toBytes()), scalar }));
}

/** Signs so that the equation holds after a multiplication by the cofactor, and only sometimes without it. */
function signed(a: Known, r: Known, text = ''): SignatureCase {
  const message = Buffer.from(text);
  const k = bytesToNumberLE(sha512(Buffer.concat([r.bytes, a.bytes, message])));
  return { message, key: a.bytes, signature: Buffer.concat([r.bytes, bytesOf((r.scalar + k * a.scalar) % L)]) };
}

const [keys, nonces] = [cosetOf(L / 3n), cosetOf(L / 7n)];
const honest = signed(
  keys.find(({ bytes }) => Point.fromBytes(bytes).isTorsionFree())!,
  nonces[0]!,
);
const pairs = (as: readonly Known[], rs: readonly Known[], text?: string): SignatureCase[] =>
  as.flatMap((a) => rs.map((r) => signed(a, r, text)));
const mixed = ['', 'a', 'b', 'c', 'd', 'e', 'f', 'g'].flatMap((text) => pairs(keys, nonces, text));

/** Every y below 19, which includes values that are on no curve point, and its second encoding, with both signs. */
const oddPoints = Array.from({ length: 19 }, (_, y) => BigInt(y))
  .flatMap((y) => [y, y + P])
  .concat(P - 1n)
  .flatMap((y) => [y, y + SIGN_BIT])
  .map((value) => ({ bytes: bytesOf(value), scalar: 0n }));
const small = cosetOf(0n);

/** S plus every multiple of L that fits, and the values around L. */
function withOtherS({ signature, ...rest }: SignatureCase): SignatureCase[] {
  const s = bytesToNumberLE(signature.subarray(32));
  const values = [...Array.from({ length: 15 }, (_, times) => s + BigInt(times) * L), 0n, L - 1n, L, 2n ** 256n - 1n];
  return values.map((value) => ({ ...rest, signature: Buffer.concat([signature.subarray(0, 32), bytesOf(value)]) }));
}

function withEachBitFlipped(bytes: Buffer): Buffer[] {
  return Array.from({ length: 8 * bytes.length }, (_, bit) =>
    Buffer.from(bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte))),
  );
}

/** @returns how many of the cases are valid. */
async function expectSameVerdicts(cases: readonly SignatureCase[]): Promise<number> {
  const expected = validOf(cases, inRelease);
  expect(validOf(cases, isSignedBy)).toEqual(expected);
  expect(validOf(cases, inBrowser)).toEqual(expected);
  const wellFormed = cases.filter(({ key, signature }) => {
    const broken = brokenRule(() => {
      checkPublicKey(key);
      checkSignatureEncoding(signature);
    });
    return broken === undefined;
  });
  const verdicts = await thread.verify(wellFormed.map(({ message, key, signature }) => [message, key, signature]));
  expect(wellFormed.filter((_, at) => verdicts[at])).toEqual(expected.map((at) => cases[at]));
  return expected.length;
}

const thread = new SignatureThread();
beforeAll(useLibsodium);

it('gives the verdict of isSignedBy', () => {
  const spy = vi.spyOn(sodium, 'crypto_sign_verify_detached').mockReturnValueOnce(false);
  onTestFinished(() => spy.mockRestore());
  expect([1, 2].map(() => isSignedBy(honest.message, honest.key, honest.signature))).toEqual([false, true]);
});

// sodium-native alone would ignore the extra byte, and throw for the missing one.
it('is not asked about a signature or a key of another length', () => {
  const { message, key, signature } = honest;
  expect(isSignedBy(message, key, Buffer.concat([signature, Buffer.of(0)]))).toBe(false);
  expect(isSignedBy(message, key, signature.subarray(0, 63))).toBe(false);
  expect(isSignedBy(message, key.subarray(0, 31), signature)).toBe(false);
});

describe('libsodium, on both threads, accepts the same signatures as release 1.1 and the browser', () => {
  it('for keys and R of mixed order, of which a check with the cofactor would accept all', async () => {
    const valid = await expectSameVerdicts(mixed);
    expect(valid).toBeGreaterThan(mixed.length / 16);
    expect(valid).toBeLessThan(mixed.length / 4);
  });

  it('for keys and R of small order', async () => {
    expect(await expectSameVerdicts([...pairs(small, [...small, ...nonces]), ...pairs(keys, small)])).toBe(0);
  });

  it('for non-canonical encodings, and for coordinates that are not on the curve', async () => {
    const others = [...keys.slice(0, 2), ...small.slice(0, 2)];
    expect(await expectSameVerdicts([...pairs(oddPoints, others), ...pairs(others, oddPoints)])).toBe(0);
  });

  it('for S at or above the order', async () => {
    expect(await expectSameVerdicts(withOtherS(honest))).toBe(1);
  });

  it('for each flipped bit', async () => {
    const flipped = [
      ...withEachBitFlipped(honest.key).map((key) => ({ ...honest, key })),
      ...withEachBitFlipped(honest.signature).map((signature) => ({ ...honest, signature })),
    ];
    expect(await expectSameVerdicts([honest, ...flipped])).toBe(1);
  });

  it.skipIf(vectors.isMissing)(`for the published edge cases${vectors.note}`, async () => {
    expect(await expectSameVerdicts([...readCctv(), ...readSpeccheck()])).toBe(44);
  });
});
