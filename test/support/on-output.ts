import type { ChildProcess } from 'node:child_process';

/** Passes standard output and standard error to `listener`. A character that spans two chunks stays intact. */
export function onOutput({ stdout, stderr }: ChildProcess, listener: (text: string) => void): void {
  for (const stream of [stdout!, stderr!]) stream.setEncoding('utf8').on('data', listener);
}
