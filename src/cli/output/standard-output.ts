import { fstatSync, writeFileSync } from 'node:fs';
import type { Output } from './terminal.js';

const STDOUT = 1;

/** Returns this process's standard output. Every failed or partial write is reported to `onError`. */
export function standardOutput(onError: (error: NodeJS.ErrnoException) => void): Output {
  process.stdout.on('error', onError);
  if (!isRedirectedToFile()) return process.stdout;
  // Write to the descriptor directly, because process.stdout ignores a short write to a file. A short write is the
  // first sign of a full disk.
  const write = (text: string | Uint8Array): void => {
    try {
      writeFileSync(STDOUT, text);
    } catch (error) {
      onError(error as NodeJS.ErrnoException);
    }
  };
  return { fd: STDOUT, write };
}

/** Resolves when the reader of a pipe has consumed all buffered output or has closed the pipe. */
export async function flushStandardOutput(): Promise<void> {
  if (process.stdout.writableLength > 0) await new Promise((resolve) => process.stdout.write('', resolve));
}

function isRedirectedToFile(): boolean {
  try {
    return fstatSync(STDOUT).isFile();
  } catch {
    // On Windows, a process may have no standard output at all.
    return false;
  }
}
