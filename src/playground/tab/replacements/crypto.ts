// Replaces node:crypto. It adds to the pages' replacement the functions and call signatures that only a node uses.
import type * as original from 'node:crypto';
import { ecb } from '@noble/ciphers/aes.js';
import { hmac } from '@noble/hashes/hmac.js';
import { HASHES } from '../../../consensus/browser/crypto.js';
import { Buffer } from './buffer.js';

export { equalBytes as timingSafeEqual } from '@noble/ciphers/utils.js';
export { createPrivateKey, createPublicKey, sign, verify } from '../../../consensus/browser/crypto.js';

type Algorithm = keyof typeof HASHES;
type Data = string | Uint8Array;
type Encoding = BufferEncoding | 'buffer';

/** The limit of one call of getRandomValues. */
const MAX_RANDOM_BYTES = 65_536;

class Hash {
  constructor(private readonly state: { update(bytes: Uint8Array): unknown; digest(): Uint8Array }) {}

  update(data: Data, encoding?: BufferEncoding): this {
    this.state.update(typeof data === 'string' ? Buffer.from(data, encoding) : data);
    return this;
  }

  digest(encoding: Encoding = 'buffer'): Buffer | string {
    const digest = Buffer.from(this.state.digest());
    return encoding === 'buffer' ? digest : digest.toString(encoding);
  }
}

export function createHash(algorithm: Algorithm): Hash {
  return new Hash(HASHES[algorithm].create());
}

export function createHmac(algorithm: Algorithm, key: Data): Hash {
  return new Hash(hmac.create(HASHES[algorithm], Buffer.from(key)));
}

export function hash(algorithm: Algorithm, data: Data, encoding: Encoding = 'hex'): Buffer | string {
  return createHash(algorithm).update(data).digest(encoding);
}

/** Supports only what the short ids of compact blocks need: whole blocks of AES-128 in ECB mode. */
export function createCipheriv(
  name: string,
  key: Uint8Array,
): { setAutoPadding(isOn: false): { update(plain: Uint8Array): Buffer } } {
  if (name !== 'aes-128-ecb') throw new Error(`${name} is not available in a browser`);
  const update = (plain: Uint8Array): Buffer => Buffer.from(ecb(key, { disablePadding: true }).encrypt(plain));
  return { setAutoPadding: () => ({ update }) };
}

export function randomBytes(length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let at = 0; at < length; at += MAX_RANDOM_BYTES)
    crypto.getRandomValues(bytes.subarray(at, at + MAX_RANDOM_BYTES));
  return bytes;
}

/** Browsers have their own `crypto.randomUUID` only in secure contexts, which a host without HTTPS is not. */
export const randomUUID: typeof original.randomUUID = () => {
  const digits = (count: number): string => randomBytes(count).toString('hex').slice(0, count);
  const variant = (8 + (randomBytes(1).readUInt8() % 4)).toString(16);
  return `${digits(8)}-${digits(4)}-4${digits(3)}-${variant}${digits(3)}-${digits(12)}`;
};
