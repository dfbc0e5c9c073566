import { describe, expect, it } from 'vitest';
import { vectors } from '../../../test/support/bitcoin.js';
import { readCctv, readSpeccheck, validOf, type Verify } from '../../../test/support/ed25519-vectors.js';
import { signedEntry } from '../../../test/support/signing.js';
import { isSignedBy } from '../ed25519.js';
import { bytesToSign } from '../ssh-signature.js';
import { sha256, sha512 } from '../hash.js';
import { hash, verify } from './crypto.js';

const inBrowser: Verify = (message, key, signature) => verify(null, message, { key }, signature);

describe('hashes in the browser', () => {
  it('match those of Node.js', () => {
    for (const bytes of ['', 'abc', 'x'.repeat(1_000)].map((text) => Buffer.from(text))) {
      expect(Buffer.from(hash('sha256', bytes, 'binary'), 'binary')).toEqual(sha256(bytes));
      expect(Buffer.from(hash('sha512', bytes, 'binary'), 'binary')).toEqual(sha512(bytes));
    }
  });
});

describe('signature verification in the browser', () => {
  it('accepts only a valid signature', () => {
    const { publicKey, signature } = signedEntry('x', '00');
    const message = bytesToSign(Buffer.from('x'), 'minichain/00');
    expect(inBrowser(message, publicKey, signature)).toBe(true);
    expect(inBrowser(Buffer.from('other'), publicKey, signature)).toBe(false);
    expect(inBrowser(message, Buffer.alloc(32, 2), signature)).toBe(false);
    expect(inBrowser(message, publicKey, Buffer.alloc(64, 0xff))).toBe(false);
  });
});

describe.skipIf(vectors.isMissing)(`Ed25519 edge cases in the browser${vectors.note}`, () => {
  it('give the same results as in a node', () => {
    for (const cases of [readCctv(), readSpeccheck()]) {
      expect(validOf(cases, inBrowser)).toEqual(validOf(cases, isSignedBy));
    }
  });

  // This test shows the effect of the rules `bad-sig-key` and `bad-sig-encoding`. It uses the browser's verifier
  // instead of node:crypto, because newer versions of OpenSSL reject points of small order even without these rules.
  it('would be accepted far more often by the verification equation alone', () => {
    const lax = readCctv().filter(({ key, signature, message }) => inBrowser(message, key, signature));
    expect(lax.length).toBeGreaterThan(150);
  });
});
