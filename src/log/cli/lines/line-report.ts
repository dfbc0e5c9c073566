import { printable } from '../../../cli/kit/output/format.js';
import type { Output } from '../../../cli/kit/output/terminal.js';

export class LineReport {
  posted = 0;
  skipped = 0;
  #lastPosted = 0;
  #lastRefused: number | undefined;
  #partlyPosted = 0;
  /** The highest line number that was sent in a request whose outcome is unknown. */
  #lastInDoubt = 0;
  #firstAwaited: number | undefined;
  readonly #warnings = new Set<string>();

  constructor(private readonly stderr: Output) {}

  note(text: string): void {
    this.stderr.write(`minichain: ${text}\n`);
  }

  warnOnce(warning: string): void {
    if (this.#warnings.has(warning)) return;
    this.#warnings.add(warning);
    this.note(`warning: ${printable(warning)} (not repeated for later lines)`);
  }

  skip(line: number, reason: string): void {
    this.skipped++;
    this.note(`line ${line} skipped: ${reason}`);
  }

  /** Skips a line that the node refused. Several parts of one line count once. */
  markRefused(line: number, reason: string): void {
    if (line !== this.#lastRefused) this.skip(line, reason);
    this.#lastRefused = line;
  }

  markPosted(line: number, isLastPart: boolean): void {
    if (line === this.#lastRefused) return;
    this.#partlyPosted = isLastPart ? 0 : line;
    if (!isLastPart) return;
    this.posted++;
    this.#lastPosted = line;
  }

  markInDoubt(lastLine: number): void {
    this.#lastInDoubt = Math.max(this.#lastInDoubt, lastLine);
  }

  /** @param firstLine first line of the batch that `--wait` is waiting for, or undefined once the wait is over. */
  markAwaited(firstLine: number | undefined): void {
    this.#firstAwaited = firstLine;
  }

  /** Describes where a run ended early, so that the user can resume it. */
  describeRemainder(): string {
    const lastStarted = Math.max(this.#lastPosted, this.#partlyPosted);
    const parts = [this.#lastPosted === 0 ? 'No line was acknowledged' : `Posted up to line ${this.#lastPosted}`];
    if (this.skipped > 0) parts.push(`${this.skipped} skipped`);
    if (this.#partlyPosted > 0) parts.push(`line ${this.#partlyPosted} is incomplete`);
    if (this.#firstAwaited !== undefined)
      parts.push(`the wait for ${range(this.#firstAwaited, lastStarted)} did not finish`);
    if (this.#lastInDoubt > this.#lastPosted) {
      parts.push(`${range(this.#lastPosted + 1, this.#lastInDoubt)} got no response and may be stored`);
    }
    parts.push(`nothing from line ${Math.max(lastStarted, this.#lastInDoubt) + 1} on was posted`);
    return parts.join('; ');
  }
}

function range(first: number, last: number): string {
  return first === last ? `line ${first}` : `lines ${first} to ${last}`;
}
