// Replaces node:zlib.
import signedCrc32 from 'crc-32';
import { Buffer } from './buffer.js';

export function crc32(data: string | Uint8Array, start = 0): number {
  return signedCrc32.buf(typeof data === 'string' ? Buffer.from(data) : data, start) >>> 0;
}
