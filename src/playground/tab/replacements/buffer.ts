// Replaces node:buffer. It adds to the pages' Buffer what only a node uses, and for which the npm package throws.
import type * as original from 'node:buffer';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { Buffer } from '../../../consensus/browser/corrected-buffer.js';

export { Buffer };

interface Methods extends Record<string, unknown> {
  toString: (this: Buffer, encoding?: BufferEncoding, start?: number, end?: number) => string;
}

const methods = Buffer.prototype as Methods;
const { toString } = methods;
const statics = Buffer as { from: (value: unknown, ...rest: unknown[]) => Buffer };
const { from } = statics;

// The package's base64 decoder reads both alphabets.
statics.from = (value, encoding, length) => from(value, encoding === 'base64url' ? 'base64' : encoding, length);

methods.toString = function (encoding, start, end) {
  if (encoding !== 'base64url') return toString.call(this, encoding, start, end);
  return toString.call(this, 'base64', start, end).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
};

for (const name of ['readBigUInt64LE', 'readBigUInt64BE', 'writeBigUInt64LE', 'writeBigUInt64BE']) {
  methods[name.replace('UInt', 'Uint')] = methods[name];
}

export const isUtf8: typeof original.isUtf8 = (input) =>
  ignoringErrors(() => new TextDecoder('utf-8', { fatal: true }).decode(input)) !== undefined;
