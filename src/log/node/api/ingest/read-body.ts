import type { IncomingMessage } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { MAX_BODY_BYTES, tooLarge } from './limits.js';

const GZIP_START = '1f8b08';

/**
 * @param hold is told the size of each chunk, and throws to refuse the request.
 * @throws HttpProblem 413
 */
export async function readBody(request: IncomingMessage, hold: (bytes: number) => void): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > MAX_BODY_BYTES) throw tooLarge(`the body has more than ${MAX_BODY_BYTES} bytes`);
      hold(chunk.length);
      chunks.push(chunk);
    }
  } finally {
    // Many senders read a refusal only after they have written their whole body.
    request.resume();
  }
  return Buffer.concat(chunks);
}

/**
 * Also recognises gzip that was not declared, which would otherwise be stored as meaningless lines.
 * @throws HttpProblem 400, 413 or 415
 */
export function decompress(body: Buffer, contentEncoding = ''): Buffer {
  const isDeclared = /^(x-)?gzip$/i.test(contentEncoding);
  if (!isDeclared && !/^(identity)?$/i.test(contentEncoding)) {
    const detail = `Content-Encoding ${contentEncoding} is not supported; use gzip or no compression`;
    throw new HttpProblem(415, 'unsupported-encoding', detail, { 'Accept-Encoding': 'gzip' });
  }
  if (body.length === 0 || (!isDeclared && body.toString('hex', 0, 3) !== GZIP_START)) return body;
  try {
    return gunzipSync(body, { maxOutputLength: MAX_BODY_BYTES });
  } catch (error) {
    if (error instanceof RangeError)
      throw tooLarge(`the body has more than ${MAX_BODY_BYTES} bytes after decompression`);
    if (!isDeclared) return body;
    throw new HttpProblem(400, 'invalid-gzip', `the body is not valid gzip: ${(error as Error).message}`);
  }
}
