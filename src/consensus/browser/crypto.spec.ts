import { describe, expect, it } from 'vitest';
import { inBrowser } from '../../../test/support/ed25519-vectors.js';
import { signedEntry } from '../../../test/support/signing.js';
import { bytesToSign } from '../ssh-signature.js';
import { sha256, sha512 } from '../hash.js';
import { hash } from './crypto.js';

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
