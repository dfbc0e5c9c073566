import { printable } from '../../cli/kit/output/format.js';

/**
 * Number of lines kept from the start of the output. The same number is kept from the end, where a stack trace appears.
 */
const KEPT_LINES = 50;
const LINE_CHARS = 400;
const QUOTED_CHARS = 200;

/** Collects a program's standard error. It keeps a bounded number of lines and makes them safe to print. */
export class ErrorOutput {
  readonly #first: string[] = [];
  readonly #last: string[] = [];
  #omitted = 0;
  #unfinished = '';

  /**
   * @param show receives the first lines as they arrive, and the remaining lines when `end` is called.
   * @param onLine receives every line as it arrives.
   */
  constructor(
    private readonly show: (line: string) => void,
    private readonly onLine?: (line: string) => void,
  ) {}

  get lines(): string[] {
    const gap = this.#omitted > 0 ? [`[lines left out: ${this.#omitted}]`] : [];
    const lines = [...this.#first, ...gap, ...this.#last, ...(this.#unfinished === '' ? [] : [this.#unfinished])];
    return lines.map(safeLine);
  }

  add(text: string): void {
    const lines = (this.#unfinished + text).split('\n').map((line) => line.slice(0, LINE_CHARS + 1));
    this.#unfinished = lines.pop()!;
    if (this.onLine !== undefined) for (const line of lines) this.onLine(safeLine(line));
    for (const line of lines.splice(0, KEPT_LINES - this.#first.length)) {
      this.#first.push(line);
      this.show(safeLine(line));
    }
    const last = [...this.#last.splice(0), ...lines];
    this.#last.push(...last.slice(-KEPT_LINES));
    this.#omitted += last.length - this.#last.length;
  }

  end(): void {
    if (this.#unfinished !== '') this.onLine?.(safeLine(this.#unfinished));
    for (const line of this.lines.slice(this.#first.length)) this.show(line);
  }
}

export function lastErrorOf(lines: readonly string[]): string | undefined {
  return lines.findLast((line) => line.trim() !== '')?.slice(0, QUOTED_CHARS);
}

/** Adds the last line of standard error to a reason, and the first error, because Node.js and Java end with others. */
export function withErrorLines(reason: string, lines: readonly string[]): string {
  const firstError = lines.find((line) => /^[\w.]*(Error|Exception)\b|: error: /.test(line))?.slice(0, QUOTED_CHARS);
  const quotes = [...new Set([firstError, lastErrorOf(lines)])].filter((line) => line && !reason.includes(line));
  return quotes.length === 0 ? reason : `${reason}. Standard error: ${quotes.join(' ... ')}`;
}

function safeLine(line: string): string {
  return printable(line.replace(/\r$/, '').replaceAll('\t', '    '), LINE_CHARS);
}
