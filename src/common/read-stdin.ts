import { readSync } from 'node:fs';

const CHUNK_BYTES = 64 * 1024;
const RETRY_MS = 20;

/**
 * Reads standard input to its end. Does not use `readFileSync(0)`, which fails on an empty pipe once Node.js has made
 * the pipe non-blocking.
 */
export function readStdinSync(): Buffer {
  const chunks: Buffer[] = [];
  for (;;) {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    try {
      const length = readSync(0, chunk);
      if (length === 0) break;
      chunks.push(chunk.subarray(0, length));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Windows reports the end of a pipe as an error.
      if (code === 'EOF') break;
      if (code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
  return Buffer.concat(chunks);
}
