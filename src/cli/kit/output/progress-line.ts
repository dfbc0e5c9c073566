import type { Terminal } from './terminal.js';

/** Work that takes less time than this shows no progress. */
export const QUIET_MS = 1_000;
/** Interval between progress lines if stderr is not a terminal. */
const LINE_EVERY_MS = 5_000;

/**
 * Shows progress on stderr: as one line rewritten in place on a terminal, and otherwise as a new line every few
 * seconds, if the text has changed.
 */
export class ProgressLine {
  #nextMs: number;
  #isShown = false;
  #lastLine: string | undefined;

  /** @param firstAfterMs delay before progress is first shown. Earlier updates are dropped. */
  constructor(
    private readonly terminal: Pick<Terminal, 'stderr'>,
    firstAfterMs = 0,
  ) {
    this.#nextMs = performance.now() + firstAfterMs;
  }

  show(text: string): void {
    if (performance.now() < this.#nextMs) return;
    const { stderr } = this.terminal;
    if (stderr.isTTY) {
      // A terminal of unknown width reports 0 columns.
      stderr.write(`\r\x1b[K${text.slice(0, (stderr.columns || 80) - 1)}`);
      this.#isShown = true;
    } else if (text !== this.#lastLine) {
      this.#lastLine = text;
      stderr.write(`${text}\n`);
      this.#nextMs = performance.now() + LINE_EVERY_MS;
    }
  }

  /** Writes a line that stays on the screen, unlike the progress text. */
  note(text: string): void {
    this.terminal.stderr.write(`${this.#isShown ? '\r\x1b[K' : ''}${text}\n`);
    this.#isShown = false;
  }

  /** Clears the line. Await this before writing to standard output, or that output may be cleared too. */
  async clear(): Promise<void> {
    if (!this.#isShown) return;
    this.#isShown = false;
    await this.terminal.stderr.write('\r\x1b[K');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.clear();
  }

  /** Waits for `work`, and then clears the line. */
  async during<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } finally {
      await this.clear();
    }
  }
}
