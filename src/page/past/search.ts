import { targetOf } from '../../consensus/target.js';

const NONCE_OFFSET = 76;

/** Returns the target of `bits` as 32 little-endian bytes, the byte order of a digest. */
export function targetBytes(bits: number): Uint8Array {
  let rest = targetOf(bits) ?? 0n;
  return Uint8Array.from({ length: 32 }, () => {
    const byte = Number(rest & 255n);
    rest >>= 8n;
    return byte;
  });
}

/** Reports whether the digest, read as a little-endian number, is at most the target. */
export function isWithin(digest: Uint8Array, target: Uint8Array): boolean {
  for (let i = 31; i >= 0; i--) if (digest[i] !== target[i]) return digest[i]! < target[i]!;
  return true;
}

/**
 * Returns the first nonce in [from, to) that gives the 80-byte header a valid proof of work, or undefined if there is
 * none.
 */
export function searchNonce(
  header: Uint8Array,
  bits: number,
  hash: (bytes: Uint8Array) => Uint8Array,
  from: number,
  to: number,
): number | undefined {
  const bytes = Uint8Array.from(header);
  const view = new DataView(bytes.buffer);
  const target = targetBytes(bits);
  for (let nonce = from; nonce < to; nonce++) {
    view.setUint32(NONCE_OFFSET, nonce, true);
    if (isWithin(hash(bytes), target)) return nonce;
  }
  return undefined;
}
