// Replaces node:zlib.
import { Gunzip } from 'fflate';
import { crc32 as crc32OfBytes } from '../../../client/zip/crc32.js';
import { Buffer } from './buffer.js';

/** Input is inflated in steps of this size, so that the output stops at most a megabyte beyond its limit. */
const STEP_BYTES = 1_024;
/** A gzip member ends with the CRC-32 and the length of its content. */
const TRAILER_BYTES = 8;

export function crc32(data: string | Uint8Array, start = 0): number {
  return crc32OfBytes(typeof data === 'string' ? Buffer.from(data) : data, start);
}

/** Checks the checksum of the last member only. fflate checks none. */
export function gunzipSync(packed: Buffer, { maxOutputLength = Infinity } = {}): Buffer {
  const parts: Uint8Array[] = [];
  let length = 0;
  let crc = 0;
  const stream = new Gunzip((part) => {
    length += part.length;
    if (length > maxOutputLength) throw new RangeError(`the content has more than ${maxOutputLength} bytes`);
    crc = crc32(part, crc);
    parts.push(part);
  });
  stream.onmember = () => (crc = 0);
  for (let at = 0; at < packed.length; at += STEP_BYTES) {
    stream.push(new Uint8Array(packed.subarray(at, at + STEP_BYTES)), at + STEP_BYTES >= packed.length);
  }
  if (packed.length < TRAILER_BYTES || packed.readUInt32LE(packed.length - TRAILER_BYTES) !== crc) {
    throw new Error('incorrect data check');
  }
  return Buffer.concat(parts);
}
