import { writeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import type { Output, Terminal } from '../kit/output/terminal.js';

const ESCAPE = '\x1b[';
/** Switches to the alternate screen, hides the cursor and disables line wrapping. */
const ENTER = `${ESCAPE}?1049h${ESCAPE}?25l${ESCAPE}?7l`;
const LEAVE = `${ESCAPE}?7h${ESCAPE}?25h${ESCAPE}?1049l`;
/** Synchronized output: terminals that support it show a whole frame atomically, and others ignore it. */
const BEGIN_FRAME = `${ESCAPE}?2026h`;
const END_FRAME = `${ESCAPE}?2026l`;
const CLEAR = `${ESCAPE}2J`;
/**
 * Erases the current line. It is sent before the line's text, because erasing after a full-width text would remove its
 * last character.
 */
const CLEAR_LINE = `${ESCAPE}2K`;
const DEFAULT_ROWS = 24;
const DEFAULT_COLUMNS = 80;

const KEYS = { interrupt: '\x03', redraw: '\x0c', suspend: '\x1a' } as const;

/** Standard input, with the terminal-only members optional so that tests can omit them. */
type KeyInput = Readable & { readonly isTTY?: boolean; setRawMode?(isRaw: boolean): void };

/** A full-screen view on the terminal's alternate screen, redrawn in place until it is closed. */
export class LiveScreen {
  readonly #output: Output;
  readonly #input: KeyInput;
  readonly #listeners: { readonly stop: () => void; readonly redraw: () => void };
  #lines: readonly string[] = [];
  #isOpen = false;

  /**
   * @param stop called when q or Ctrl-C is pressed.
   * @param redraw called when the terminal is resized.
   */
  constructor({ stdout, stdin }: Terminal, listeners: { readonly stop: () => void; readonly redraw: () => void }) {
    this.#output = stdout;
    this.#input = stdin;
    this.#listeners = listeners;
  }

  get size(): { readonly columns: number; readonly rows: number } {
    const { columns, rows } = this.#output;
    return { columns: columns || DEFAULT_COLUMNS, rows: rows || DEFAULT_ROWS };
  }

  open(): void {
    this.#enter();
    this.#input.on('data', this.#onKeys);
    process.on('SIGWINCH', this.#onResize).on('SIGCONT', this.#onContinue);
    // Leave the alternate screen no matter how the process ends. Do so before a crash is reported, because text on the
    // alternate screen is lost.
    process.once('exit', this.#restore).prependListener('uncaughtException', this.#restore);
  }

  close(): void {
    this.#leave((text) => this.#output.write(text));
    this.#input.removeListener('data', this.#onKeys).pause();
    process.removeListener('SIGWINCH', this.#onResize).removeListener('SIGCONT', this.#onContinue);
    process.removeListener('exit', this.#restore).removeListener('uncaughtException', this.#restore);
  }

  draw(lines: readonly string[]): void {
    if (!this.#isOpen) return;
    const count = Math.max(lines.length, this.#lines.length);
    const changes = Array.from({ length: count }, (_, at) => {
      const line = lines[at] ?? '';
      return line === this.#lines[at] ? '' : `${ESCAPE}${at + 1};1H${CLEAR_LINE}${line}`;
    }).join('');
    this.#lines = lines;
    if (changes !== '') this.#output.write(`${BEGIN_FRAME}${changes}${END_FRAME}`);
  }

  readonly #onResize = (): void => this.#redraw();

  readonly #onContinue = (): void => {
    if (!this.#isOpen) this.#enter();
    this.#redraw();
  };

  readonly #onKeys = (chunk: Buffer | string): void => {
    const keys = String(chunk);
    if (keys.includes(KEYS.interrupt) || /^q$/i.test(keys)) this.#listeners.stop();
    else if (keys.includes(KEYS.suspend)) this.#suspend();
    else if (keys.includes(KEYS.redraw)) this.#redraw();
  };

  readonly #restore = (): void => this.#leave((text) => writeSync(this.#output.fd ?? 1, text));

  #redraw(): void {
    this.#output.write(CLEAR);
    this.#lines = [];
    this.#listeners.redraw();
  }

  /** Suspends the process for the shell's job control; `fg` resumes it. Windows has no job control. */
  #suspend(): void {
    if (process.platform === 'win32') return;
    this.#leave((text) => this.#output.write(text));
    process.kill(process.pid, 'SIGTSTP');
  }

  #enter(): void {
    this.#isOpen = true;
    this.#lines = [];
    // Raw mode stops typed keys from being echoed over the display.
    if (this.#input.isTTY === true) this.#input.setRawMode?.(true);
    this.#output.write(ENTER + CLEAR);
  }

  #leave(write: (text: string) => unknown): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    try {
      if (this.#input.isTTY === true) this.#input.setRawMode?.(false);
      write(LEAVE);
    } catch {
      // The terminal is gone, so there is nothing to restore.
    }
  }
}
