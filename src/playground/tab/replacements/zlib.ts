// Replaces node:zlib.
import { crc32 as crc32OfBytes } from '../../../client/zip/crc32.js';
import { Buffer } from './buffer.js';

export function crc32(data: string | Uint8Array, start = 0): number {
  return crc32OfBytes(typeof data === 'string' ? Buffer.from(data) : data, start);
}
