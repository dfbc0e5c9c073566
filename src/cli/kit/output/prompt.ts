import { createInterface } from 'node:readline';
import { CliError, EXIT } from '../exit.js';
import { wrapped } from './format.js';
import { widthOf, type Terminal } from './terminal.js';

/** Reports whether the terminal is interactive, so that a user can answer questions. */
export function isInteractive({ stdin, stderr }: Terminal): boolean {
  return 'isTTY' in stdin && stdin.isTTY === true && !stdin.readableEnded && stderr.isTTY === true;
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

/**
 * Asks at a terminal whether to go on in spite of the doubts.
 * @param verb what the command would do.
 * @throws CliError unless there are no doubts, or the user agrees.
 */
export async function confirmDoubts(
  doubts: readonly string[],
  verb: 'Pay' | 'Mine' | 'Post',
  terminal: Terminal,
): Promise<void> {
  if (doubts.length === 0) return;
  if (!isInteractive(terminal)) {
    throw new CliError([...doubts, 'If you mean it, run this command again with --yes.'].join('\n'), EXIT.failed);
  }
  for (const doubt of doubts) terminal.stderr.write(wrapped(`minichain: ${doubt}`, widthOf(terminal.stderr)));
  const answer = await ask(terminal, `${verb} anyway? [y/N] `);
  if (!/^y(es)?$/i.test(answer)) throw new CliError('you did not confirm', EXIT.failed);
}
