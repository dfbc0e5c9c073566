import { Readable } from 'node:stream';
import type { Output, Terminal } from '../../cli/kit/output/terminal.js';

const KEPT_LINES = 500;
const SHOWN_LINES = 5;

/**
 * Collects the nodes' output. It would distract from the scenario, so it is shown only on request. If a node dies, its
 * last lines are shown.
 */
export class NodeLogs {
  readonly terminal: Terminal;
  readonly #lines: string[] = [];

  constructor(
    private readonly stderr: Output,
    private readonly isShown: boolean,
  ) {
    const output = { write: (text: string | Uint8Array): void => this.#add(String(text)) };
    this.terminal = { env: {}, stdin: Readable.from([]), stdout: output, stderr: output };
  }

  showLast(nodeId: string): void {
    if (this.isShown) return;
    const own = this.#lines.filter((line) => line.startsWith(`${nodeId} `)).slice(-SHOWN_LINES);
    for (const line of own) this.stderr.write(line);
  }

  #add(line: string): void {
    if (this.isShown) this.stderr.write(line);
    this.#lines.push(line);
    if (this.#lines.length > KEPT_LINES) this.#lines.shift();
  }
}
