import { createCipheriv } from 'node:crypto';
import { HASH_BYTES, hashToBytes, writeHash, type Hash } from '../../../../consensus/codec.js';

/**
 * Length of a short id. At this length, with 50,000 pending entries, about one in 2,000 full blocks has a collision.
 */
export const SHORT_ID_BYTES = 5;
/** AES-128 block size and key size. */
const CIPHER_BYTES = 16;

/**
 * Computes the short ids of entries in the block with this hash, as defined in peer.proto. They depend on the block
 * hash, so an attacker cannot prepare a collision before the block is mined. They use AES, because node:crypto lacks
 * the SipHash that BIP 152 uses.
 * @returns SHORT_ID_BYTES bytes per id, in order.
 */
export function shortIdsOf(block: Hash, ids: readonly Hash[]): Buffer {
  const plain = Buffer.allocUnsafe(ids.length * CIPHER_BYTES);
  const whole = Buffer.allocUnsafe(HASH_BYTES);
  for (const [index, id] of ids.entries()) {
    writeHash(id, whole, 0);
    copyFew(whole, 0, plain, index * CIPHER_BYTES, CIPHER_BYTES);
  }
  const key = hashToBytes(block).subarray(0, CIPHER_BYTES);
  // ECB encrypts each 16-byte block independently, so one call handles all ids.
  const encrypted = createCipheriv('aes-128-ecb', key, null).setAutoPadding(false).update(plain);
  const short = Buffer.allocUnsafe(ids.length * SHORT_ID_BYTES);
  for (let index = 0; index < ids.length; index++) {
    copyFew(encrypted, index * CIPHER_BYTES, short, index * SHORT_ID_BYTES, SHORT_ID_BYTES);
  }
  return short;
}

/** Returns the short id at this position, as a number. */
export function shortIdAt(shortIds: Buffer, position: number): number {
  return shortIds.readUIntLE(position * SHORT_ID_BYTES, SHORT_ID_BYTES);
}

/** For a few bytes, a loop is faster than Buffer.copy(). */
function copyFew(source: Buffer, from: number, target: Buffer, to: number, length: number): void {
  for (let at = 0; at < length; at++) target[to + at] = source[from + at]!;
}
