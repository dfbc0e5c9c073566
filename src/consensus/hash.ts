import { hash } from 'node:crypto';
import { hashFromBytes, type Hash } from './codec.js';

const DIGEST_BYTES = 32;
/** For the digest of the call that runs: most hashes are only shown, or hashed again. */
const digest = Buffer.alloc(DIGEST_BYTES);

/** SHA-256 once, in digest order. */
export function sha256(bytes: Uint8Array): Buffer {
  // Node.js makes a string four times as fast as a buffer of its own.
  return Buffer.from(hash('sha256', bytes, 'binary'), 'binary');
}

/** As sha256, into `target` from `at` on: for many hashes in a row. */
export function sha256Into(bytes: Uint8Array, target: Buffer, at: number): void {
  target.write(hash('sha256', bytes, 'binary'), at, 'binary');
}

/** SHA-512, in digest order: for signatures only. */
export function sha512(bytes: Uint8Array): Buffer {
  return Buffer.from(hash('sha512', bytes, 'binary'), 'binary');
}

/**
 * SHA-256 twice, in digest order: Bitcoin's hash of headers, transactions and inner Merkle nodes.
 * @param target where to write it, from `at` on; by default a new buffer.
 */
export function sha256d(bytes: Uint8Array, target = Buffer.allocUnsafe(DIGEST_BYTES), at = 0): Buffer {
  hashTwice(bytes).copy(target, at);
  return target;
}

/** SHA-256d, shown as a Hash. */
export function hash256(bytes: Uint8Array): Hash {
  return hashFromBytes(hashTwice(bytes));
}

function hashTwice(bytes: Uint8Array): Buffer {
  digest.write(hash('sha256', bytes, 'binary'), 'binary');
  digest.write(hash('sha256', digest, 'binary'), 'binary');
  return digest;
}
