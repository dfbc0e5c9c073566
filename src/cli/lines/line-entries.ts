import { randomBytes } from 'node:crypto';
import { prepareEntry, prepareSigned, type PreparedEntry } from '../../client/prepare-entry.js';
import type { Line } from '../../common/line-splitter.js';
import { MAX_DATA_BYTES } from '../../consensus/data-field.js';
import { keyWarningOf } from '../../consensus/history/keys.js';
import type { LineReport } from './line-report.js';

const RUN_ID_BYTES = 12;

/** An entry whose id has already been computed, and the number of the input line that it came from. */
export interface LineEntry extends Pick<PreparedEntry, 'id' | 'body'> {
  readonly line: number;
}

/**
 * Converts lines to entries. Identical lines get different ids: an unsigned entry has a random salt, and a signed line
 * is wrapped in JSON with the fields `run` and `seq`.
 */
export class LineEntries {
  readonly #run = randomBytes(RUN_ID_BYTES).toString('hex');
  readonly #warnings = new Set<string>();
  #sequence = 0;

  constructor(
    private readonly keys: readonly string[],
    private readonly sign: ((data: string) => Promise<string>) | undefined,
    private readonly report: LineReport,
  ) {}

  /** Returns undefined for an empty line, and for a line that it reports as skipped. */
  async prepare(line: Line): Promise<LineEntry | undefined> {
    if (line.kind === 'empty') return undefined;
    // Skipped lines also take a sequence number, so that readers of the log can see the gap.
    this.#sequence++;
    if (line.kind !== 'text') {
      const reason = line.kind === 'too-long' ? `it has more than ${MAX_DATA_BYTES} bytes` : 'it is not valid UTF-8';
      this.report.skip(line.number, reason);
      return undefined;
    }
    const data = this.#wrap(line.text);
    const bytes = Buffer.byteLength(data);
    if (bytes > MAX_DATA_BYTES) {
      this.report.skip(line.number, `wrapped in JSON it has ${bytes} bytes, and the limit is ${MAX_DATA_BYTES}`);
      return undefined;
    }
    this.#warn(data, line.number);
    const { id, body } = this.sign ? prepareSigned(data, await this.sign(data)) : prepareEntry(data);
    return { id, body, line: line.number };
  }

  #wrap(text: string): string {
    if (this.keys.length === 0 && this.sign === undefined) return text;
    const key = this.keys.length > 1 ? this.keys : this.keys[0];
    return JSON.stringify({ key, run: this.#run, seq: this.#sequence, line: text });
  }

  #warn(data: string, line: number): void {
    const warning = keyWarningOf(data);
    if (warning === undefined || this.#warnings.has(warning)) return;
    this.#warnings.add(warning);
    this.report.note(`warning: line ${line}: ${warning} (not repeated for later lines)`);
  }
}
