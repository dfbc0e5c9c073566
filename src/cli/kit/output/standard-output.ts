import { fstatSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { syncOpenFile } from '../../../common/files/sync-file.js';
import type { Output } from './terminal.js';

const STDOUT = 1;

let hasFailed = false;

/** Returns this process's standard output. Every failed or partial write is reported to `onError`. */
export function standardOutput(onError: (error: NodeJS.ErrnoException) => void): Output {
  const fail = (error: NodeJS.ErrnoException): void => {
    hasFailed = true;
    onError(error);
  };
  process.stdout.on('error', fail);
  if (!isRedirectedToFile()) return process.stdout;
  // Write to the descriptor directly, because process.stdout ignores a short write to a file. A short write is the
  // first sign of a full disk.
  const write = (text: string | Uint8Array): void => {
    try {
      writeFileSync(STDOUT, text);
    } catch (error) {
      fail(error as NodeJS.ErrnoException);
    }
  };
  return { fd: STDOUT, write };
}

/** Resolves when the reader of a pipe has consumed all buffered output or has closed the pipe. */
export async function flushStandardOutput(): Promise<void> {
  if (process.stdout.writableLength > 0) await new Promise((resolve) => process.stdout.write('', resolve));
}

/** Waits for a slow reader, unless `signal` aborts. Reports whether the system has accepted all output so far. */
export async function isDelivered(output: Output, signal?: AbortSignal): Promise<boolean> {
  if (output.fd !== STDOUT) return true;
  const { promise: aborted, resolve } = Promise.withResolvers<unknown>();
  signal?.addEventListener('abort', resolve);
  if (!signal?.aborted) await Promise.race([flushStandardOutput(), aborted]);
  signal?.removeEventListener('abort', resolve);
  // A stream reports a failed write asynchronously.
  await setImmediate();
  return !hasFailed && process.stdout.writableLength === 0;
}

/** Makes the output durable if it is redirected to a file. */
export function syncOutput(output: Output): void {
  if (output.fd === STDOUT && isRedirectedToFile()) syncOpenFile('standard output', STDOUT);
}

function isRedirectedToFile(): boolean {
  // On Windows, a process may have no standard output at all.
  return ignoringErrors(() => fstatSync(STDOUT).isFile()) ?? false;
}
