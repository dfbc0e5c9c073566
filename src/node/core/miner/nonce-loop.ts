// Proof of work: try one nonce after another, until the header's hash is small enough. There is no shortcut.
// The limit is the target, which the header's `bits` encode. Half the target takes twice as many tries on average,
// which is what a higher difficulty means.
// The WebAssembly in kernel/ is a faster form of this same loop, and hashing/ shares the nonces among threads.
// This form runs with `threads = 0`, and on machines that cannot run the WebAssembly.
import { hash } from 'node:crypto';

/** The nonce is the last 4 of the header's 80 bytes. */
const NONCE_OFFSET = 76;
export const NONCE_COUNT = 2 ** 32;

/** Writes `count` nonces into the header in turn, and returns the first that gives a hash of at most `target`. */
export function findNonce(header: Buffer, target: Buffer, first: number, count: number): number | undefined {
  for (let nonce = first; nonce < first + count; nonce++) {
    header.writeUInt32LE(nonce % NONCE_COUNT, NONCE_OFFSET);
    const blockHash = sha256(sha256(header));
    if (isAtMost(blockHash, target)) return nonce;
  }
  return undefined;
}

function sha256(bytes: Buffer): Buffer {
  return hash('sha256', bytes, 'buffer');
}

/** Compares two numbers of 32 bytes. They are little endian, so the last byte is the most significant. */
function isAtMost(value: Buffer, limit: Buffer): boolean {
  for (let i = 31; i >= 0; i--) {
    if (value[i] !== limit[i]) return value[i]! < limit[i]!;
  }
  return true;
}
