// Checks disclosed private records against a proven history, for `minichain verify` and verify.html.
import type { HistoryEntry } from '../consensus/history/line.js';
import { say, textOf, type Sentence } from '../consensus/proofs/log/sentence.js';
import type { HistoryVerdict } from '../consensus/proofs/history/verdict.js';
import { ProofError } from '../consensus/proofs/proof-error.js';
import { identityOf, readPrivateEntry, readPrivateLine, type PrivateRecord } from './private-record.js';
import { count, plural } from './words.js';

/** Exceeds the largest request with every byte escaped. */
const MAX_LINE_CHARS = 100 * 1024 * 1024;
const MAX_NAMED_AUTHORS = 10;
const ENCODING_ADVICE = 'if a shell or an editor converted the file, ask for one from `minichain disclose --out`';

export interface Disclosed {
  readonly records: number;
  readonly disclosed: number;
  /** The numbers of records that were not disclosed, by author. Absent if no disclosure was given. */
  readonly missing?: Readonly<Record<string, number>>;
}

/** Tracks which private records of one history have been disclosed. */
export class Disclosure {
  readonly #isDisclosed = new Map<string, boolean>();
  readonly #missing = new Map<string, number>();
  #disclosed = 0;

  expect(entries: readonly HistoryEntry[]): void {
    for (const { data, author } of entries) {
      const entry = readPrivateEntry(data, author);
      if (entry === undefined || this.#isDisclosed.has(identityOf(entry))) continue;
      this.#isDisclosed.set(identityOf(entry), false);
      this.#missing.set(entry.author, (this.#missing.get(entry.author) ?? 0) + 1);
    }
  }

  /** Returns whether the history has this record. */
  accept(record: PrivateRecord): boolean {
    const isDisclosed = this.#isDisclosed.get(identityOf(record));
    if (isDisclosed === false) {
      this.#isDisclosed.set(identityOf(record), true);
      this.#missing.set(record.author, this.#missing.get(record.author)! - 1);
      this.#disclosed += 1;
    }
    return isDisclosed !== undefined;
  }

  get result(): Disclosed {
    const missing = Object.fromEntries([...this.#missing].filter(([, records]) => records > 0));
    return { records: this.#isDisclosed.size, disclosed: this.#disclosed, missing };
  }
}

/** Reads one file in UTF-8 or UTF-16, with any line endings. Its methods throw ProofError, and never quote a text. */
export class DisclosureReader {
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  #start: Uint8Array = new Uint8Array();
  #pending = '';
  #number = 0;

  constructor(
    private readonly name: string,
    private readonly accept: (record: PrivateRecord) => boolean,
  ) {}

  push(chunk: Uint8Array): void {
    const [first = '', ...rest] = this.#decode(chunk, true).split('\n');
    this.#pending += first;
    for (const next of rest) {
      this.#take(this.#pending);
      this.#pending = next;
    }
    if (this.#pending.length > MAX_LINE_CHARS) this.#fail('format', 'has a line that is too long for a private record');
  }

  end(): void {
    this.#take(this.#pending + this.#decode(new Uint8Array(), false));
  }

  #decode(chunk: Uint8Array, stream: boolean): string {
    let bytes = chunk;
    if (this.#decoder === undefined) {
      bytes = this.#start = Buffer.concat([this.#start, chunk]);
      if (stream && bytes.length < 2) return '';
      this.#decoder = new TextDecoder(encodingOf(bytes), { fatal: true });
    }
    try {
      return this.#decoder.decode(bytes, { stream });
    } catch {
      return this.#fail('format', `is not valid UTF-8 or UTF-16: ${ENCODING_ADVICE}`);
    }
  }

  #take(text: string): void {
    for (const padded of text.trimEnd().split('\r')) {
      this.#number += 1;
      // This also drops the byte order marks inside concatenated files.
      const line = padded.trim();
      if (line === '') continue;
      const record = readPrivateLine(line);
      if (record !== undefined && this.accept(record)) continue;
      const where = `line ${count(this.#number)} of `;
      if (record === undefined)
        this.#fail('format', 'is not a private record: ask for the unedited output of `minichain disclose`', where);
      // A wrong code page turns letters into other letters, or into question marks.
      const advice = /[^ -~]|\?/.test(line) ? `; ${ENCODING_ADVICE}` : '';
      this.#fail('data', `was changed, or is not a record of this history${advice}`, where);
    }
  }

  #fail(check: 'format' | 'data', problem: string, where = ''): never {
    throw new ProofError(check, textOf(say`${where}${{ name: this.name }} ${problem}`));
  }
}

export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? 'utf-16be' : 'utf-8';
}

export function countPrivate(entries: readonly HistoryEntry[]): number {
  return entries.filter(({ data, author }) => readPrivateEntry(data, author)).length;
}

export function isPartial({ records, disclosed, missing }: Disclosed): boolean {
  return missing !== undefined && disclosed < records;
}

/** A partial disclosure becomes a warning, so that it is read before "The history is complete". */
export function withDisclosure(verdict: HistoryVerdict, result: Disclosed): HistoryVerdict {
  const { records, disclosed, missing } = result;
  const total = plural(records, 'private record');
  const [headline, ...details] = verdict.findings;
  const noted = (...notes: Sentence[]): HistoryVerdict => ({ ...verdict, findings: [headline, ...notes, ...details] });
  if (missing === undefined)
    return records === 0
      ? verdict
      : noted(say`It has ${total}. No disclosure was given, so no private text was checked.`);
  if (records === 0) return noted(say`It has no private records.`);
  const counts = `${total}: ${count(disclosed)} disclosed and unchanged`;
  if (!isPartial(result)) return noted(say`${counts}, none left out.`);
  const authors = Object.entries(missing).toSorted(([, one], [, other]) => other - one);
  const unnamed = authors.splice(MAX_NAMED_AUTHORS).length;
  const warnings = [
    say`The disclosure is partial. ${counts}, ${count(records - disclosed)} not disclosed.`,
    ...authors.map(([author, number]) => say`Not disclosed: ${count(number)} signed by ${author}.`),
    ...(unnamed > 0 ? [say`Not disclosed: records of ${plural(unnamed, 'more author')}.`] : []),
  ];
  const limit = say`It does not show whether an undisclosed record was erased, lost or withheld.`;
  return { ...verdict, warnings: [...verdict.warnings, ...warnings], limits: [...verdict.limits, limit] };
}
