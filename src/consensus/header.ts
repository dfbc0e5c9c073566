import { hashFromBytes, hashToBytes, type Hash } from './codec.js';
import { hash256 } from './hash.js';
import { RuleError } from './rule-error.js';

export const HEADER_BYTES = 80;

/** Bitcoin's block header. `time` is in seconds since the epoch, and `bits` is the compact target. */
export interface BlockHeader {
  readonly version: number;
  readonly previousHash: Hash;
  readonly merkleRoot: Hash;
  readonly time: number;
  readonly bits: number;
  readonly nonce: number;
}

/** Bitcoin's 80 bytes: version i32, previous hash, Merkle root, time u32, bits u32, nonce u32; little endian. */
export function encodeHeader(header: BlockHeader): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES);
  bytes.writeInt32LE(header.version, 0);
  hashToBytes(header.previousHash).copy(bytes, 4);
  hashToBytes(header.merkleRoot).copy(bytes, 36);
  bytes.writeUInt32LE(header.time, 68);
  bytes.writeUInt32LE(header.bits, 72);
  bytes.writeUInt32LE(header.nonce, 76);
  return bytes;
}

/** @throws RuleError `bad-header-encoding` unless the input has exactly 80 bytes. */
export function decodeHeader(bytes: Uint8Array): BlockHeader {
  if (bytes.length !== HEADER_BYTES) {
    throw new RuleError('bad-header-encoding', `a header has ${HEADER_BYTES} bytes, not ${bytes.length}`);
  }
  const header = Buffer.from(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  return {
    version: header.readInt32LE(0),
    previousHash: hashFromBytes(header, 4),
    merkleRoot: hashFromBytes(header, 36),
    time: header.readUInt32LE(68),
    bits: header.readUInt32LE(72),
    nonce: header.readUInt32LE(76),
  };
}

export function hashHeader(header: BlockHeader): Hash {
  return hash256(encodeHeader(header));
}
