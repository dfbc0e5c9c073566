import { createInterface } from 'node:readline';
import type { Terminal } from './terminal.js';

/** Reports whether the terminal is interactive, so that a user can answer questions. */
export function isInteractive({ stdin, stderr }: Terminal): boolean {
  return 'isTTY' in stdin && stdin.isTTY === true && stderr.isTTY === true;
}

/**
 * Asks the user a question.
 * @returns the trimmed line, or an empty string if the input has ended.
 */
export async function ask({ stdin, stderr }: Terminal, question: string): Promise<string> {
  stderr.write(question);
  const lines = createInterface({ input: stdin });
  try {
    for await (const line of lines) return line.trim();
    return '';
  } finally {
    lines.close();
    // An active stdin would keep this process running.
    stdin.pause();
  }
}
