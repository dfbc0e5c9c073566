import { fstatSync, writeFileSync } from 'node:fs';
import type { Output } from './terminal.js';

const STDOUT = 1;

/** Standard output of this process. Every write that fails, also in part, is reported to `onError`. */
export function standardOutput(onError: (error: NodeJS.ErrnoException) => void): Output {
  process.stdout.on('error', onError);
  if (!isRedirectedToFile()) return process.stdout;
  // process.stdout ignores a short write to a file, which is how a disk that fills up first shows.
  const write = (text: string | Uint8Array): void => {
    try {
      writeFileSync(STDOUT, text);
    } catch (error) {
      onError(error as NodeJS.ErrnoException);
    }
  };
  return { fd: STDOUT, write };
}

/** Resolves when the reader of a pipe has taken what is still buffered in this process, or has gone. */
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
