// The framing of the cluster's sockets. The keeper imports this file, so it may import nothing else of the program.
import { createInterface, type Interface } from 'node:readline';
import type { Readable } from 'node:stream';

export function jsonLine(message: unknown): string {
  return `${JSON.stringify(message)}\n`;
}

/** Passes on each line's value, or undefined if it is not JSON. The input's own listeners must handle its errors. */
export function readJsonLines(input: Readable, onLine: (value: unknown, line: string) => void): Interface {
  const lines = createInterface({ input }).on('error', () => undefined);
  return lines.on('line', (line) => onLine(jsonOf(line), line));
}

/** Returns the value of the first line, or undefined if there is none. Rejects if the input fails before that. */
export function readJsonLine(input: Readable): Promise<unknown> {
  return new Promise((resolve, reject) => {
    readJsonLines(input, resolve).once('close', () => resolve(undefined));
    input.on('error', reject).once('close', () => resolve(undefined));
  });
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
