// Replaces node:buffer. It adds to the pages' Buffer what only a node uses, and for which the npm package throws.
import type * as original from 'node:buffer';
import { Buffer } from '../../../consensus/browser/corrected-buffer.js';

export { Buffer };

/** The methods that are replaced. Each is called with a Buffer as `this`. */
interface Methods extends Record<string, unknown> {
  toString: (this: Buffer, encoding?: BufferEncoding, start?: number, end?: number) => string;
  equals: (this: Buffer, other: Uint8Array) => boolean;
  copy: (this: Buffer, target: Uint8Array, ...range: number[]) => number;
  indexOf: (this: Buffer, value: unknown, ...rest: unknown[]) => number;
}

const methods = Buffer.prototype as Methods;
const { toString, copy, indexOf } = methods;

methods.toString = function (encoding, start, end) {
  if (encoding !== 'base64url') return toString.call(this, encoding, start, end);
  return toString.call(this, 'base64', start, end).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
};

methods.equals = function (other) {
  return this.length === other.length && this.every((byte, at) => byte === other[at]);
};

methods.copy = function (target, ...range) {
  return copy.call(this, viewOf(target), ...range);
};

methods.indexOf = function (value, ...rest) {
  return indexOf.call(this, value instanceof Uint8Array ? viewOf(value) : value, ...rest);
};

for (const name of ['readBigUInt64LE', 'readBigUInt64BE', 'writeBigUInt64LE', 'writeBigUInt64BE']) {
  methods[name.replace('UInt', 'Uint')] = methods[name];
}

export const isUtf8: typeof original.isUtf8 = (input) => {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(input);
    return true;
  } catch {
    return false;
  }
};

/** Returns a Buffer that shares its memory with `bytes`. */
function viewOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
