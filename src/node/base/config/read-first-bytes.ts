import { closeSync, openSync, readSync } from 'node:fs';

const RETRY_MS = 20;

/**
 * Reads a file, or standard input if the path is `-`, up to its end or to `maxBytes`. `readFileSync` has no limit, and
 * fails on an empty pipe once Node.js has made the pipe non-blocking.
 */
export function readFirstBytes(path: string, maxBytes: number): Buffer {
  if (path === '-') return readFrom(0, maxBytes);
  const file = openSync(path, 'r');
  try {
    return readFrom(file, maxBytes);
  } finally {
    closeSync(file);
  }
}

function readFrom(file: number, maxBytes: number): Buffer {
  const bytes = Buffer.alloc(maxBytes);
  let end = 0;
  while (end < maxBytes) {
    try {
      const length = readSync(file, bytes.subarray(end));
      if (length === 0) break;
      end += length;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      // Windows reports the end of a pipe as an error.
      if (code === 'EOF') break;
      if (code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
  return bytes.subarray(0, end);
}
