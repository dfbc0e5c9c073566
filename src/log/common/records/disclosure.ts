// Checks disclosed private records against a proven history, for `minichain verify` and verify.html.
import type { HistoryEntry } from '../../consensus/history/line.js';
import { listOf, say, textOf, type Sentence } from '../../consensus/proofs/log/sentence.js';
import type { HistoryState } from '../../consensus/proofs/history/among-documents.js';
import { historyConclusionOf, type HistoryConclusion } from '../../consensus/proofs/history/conclusion.js';
import type { HistorySummary } from '../../consensus/proofs/history/history-proof.js';
import { CHECKING_PAGE, SYSTEM_FILE } from '../../consensus/proofs/log/pair-files.js';
import { readSigners } from '../../../consensus/proofs/allowed-signers.js';
import { markedEncoding } from '../../../consensus/proofs/plain-text.js';
import { ProofError, unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { checkStrength, checkWarnings, type VerdictOptions } from '../../consensus/proofs/verdict.js';
import { identityOf, readPrivateEntry, readPrivateLine, type PrivateRecord } from './private-record.js';
import { count, plural } from '../../../common/text/words.js';

/** Exceeds the largest request with every byte escaped. */
const MAX_LINE_CHARS = 100 * 1024 * 1024;
const MAX_NAMED = 10;
/** A larger file of an ignored kind is not searched, and counts as unchecked. */
export const MAX_IGNORED_BYTES = 4 * 1024 * 1024;
const JAR_MANIFEST = /(^|[/\\])META-INF[/\\]MANIFEST\.MF$/;
const ENCODING_ADVICE = 'if a shell or an editor converted the file, ask for one from `minichain disclose --out`';

export interface Disclosed {
  readonly records: number;
  readonly disclosed: number;
  /** The numbers of records that were not disclosed, by author. Absent if no disclosure was given. */
  readonly missing?: Readonly<Record<string, number>>;
  /** The number of lines that repeat an earlier one. */
  readonly repeated?: number;
  /** The number of lines that follow a later record in their file. */
  readonly reordered?: number;
}

/** Tracks which private records of one history have been disclosed. */
export class Disclosure {
  /** By identity: the record's position, the number of its entries, and the number of lines that disclosed it. */
  readonly #records = new Map<string, { readonly position: number; entries: number; lines: number }>();
  readonly #missing = new Map<string, number>();
  #disclosed = 0;
  #repeated = 0;
  #reordered = 0;
  #lastPosition = 0;

  expect(entries: readonly HistoryEntry[]): void {
    for (const { data, author } of entries) {
      const entry = readPrivateEntry(data, author);
      if (entry === undefined) continue;
      const known = this.#records.get(identityOf(entry));
      if (known !== undefined) {
        known.entries += 1;
        continue;
      }
      this.#records.set(identityOf(entry), { position: this.#records.size, entries: 1, lines: 0 });
      this.#missing.set(entry.author, (this.#missing.get(entry.author) ?? 0) + 1);
    }
  }

  /** Each file has its own order, because several owners may each disclose their share of a history. */
  startFile(): void {
    this.#lastPosition = 0;
  }

  /** Returns whether the history has this record. */
  accept(record: PrivateRecord): boolean {
    const known = this.#records.get(identityOf(record));
    if (known === undefined) return false;
    known.lines += 1;
    if (known.lines > known.entries) this.#repeated += 1;
    if (known.lines > 1) return true;
    if (known.position < this.#lastPosition) this.#reordered += 1;
    this.#lastPosition = known.position;
    this.#missing.set(record.author, this.#missing.get(record.author)! - 1);
    this.#disclosed += 1;
    return true;
  }

  get result(): Disclosed {
    const missing = Object.fromEntries([...this.#missing].filter(([, records]) => records > 0));
    return {
      records: this.#records.size,
      disclosed: this.#disclosed,
      missing,
      repeated: this.#repeated,
      reordered: this.#reordered,
    };
  }
}

/** Reads one file in UTF-8 or marked UTF-16, with any line endings. Throws ProofError, and never quotes a text. */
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
      this.#decoder = new TextDecoder(markedEncoding(bytes), { fatal: true });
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

/**
 * Reports whether a file that its name would exempt from a proof, such as .DS_Store, seems to have private records in
 * any text format.
 * @param bytes undefined if the file is too large or cannot be read.
 */
export function mayHideRecords(bytes: Uint8Array | undefined): boolean {
  return bytes === undefined || hasRecords(bytes);
}

/**
 * Reports whether a file may come with a history although nothing proves it: litter, or a member list.
 * @param bytes undefined if the file is too large or cannot be read.
 */
export function needsNoProof(path: string, bytes: Uint8Array | undefined): boolean {
  if (bytes === undefined) return false;
  const isLitter = [SYSTEM_FILE, CHECKING_PAGE, JAR_MANIFEST].some((pattern) => pattern.test(path));
  // A web page or a table can be made to parse as a list.
  const isList =
    !/\.(?!(txt|list)$)\w+$/i.test(path) &&
    unlessInvalid(() => readSigners(bytes))?.some(({ fingerprint }) => fingerprint !== undefined) === true;
  return (isLitter || isList) && !hasRecords(bytes);
}

/** A letter may mention salts and keys, so the value of a salt is required too. */
export function hasRecords(bytes: Uint8Array): boolean {
  // Without its zero bytes, UTF-16 is ASCII.
  const text = new TextDecoder().decode(bytes.filter((byte) => byte !== 0));
  return /\bsalt\b/.test(text) && /\b[\da-f]{32}\b/.test(text) && /SHA256:[\w+/\\]{43}/.test(text);
}

export function countPrivate(entries: readonly HistoryEntry[]): number {
  return entries.filter(({ data, author }) => readPrivateEntry(data, author)).length;
}

function isPartial({ records, disclosed, missing }: Disclosed): boolean {
  return missing !== undefined && disclosed < records;
}

export interface HistoryVerdict extends HistoryConclusion {
  /** `failed` means a partial disclosure, the only failure for which the findings are still shown. */
  readonly result: HistoryState;
}

/**
 * Decides whether a valid history proof proves all that came with it. A gap that does not fail it becomes a warning, so
 * that it is read before "The history is complete".
 * @param unchecked the files that came with the history, and that no check covers. No test of content could tell a cover
 * letter from a forged table of the history, so each of them fails it.
 * @throws ProofError
 */
export function judgeHistory(
  proof: HistorySummary,
  disclosed: Disclosed,
  unchecked: readonly string[],
  options: Omit<VerdictOptions, 'members'>,
): HistoryVerdict {
  checkStrength(proof, options);
  checkOrder(disclosed);
  if (unchecked.length > 0) {
    const reason = say`the history came with files that were not checked: ${listOfFiles(unchecked)}; to verify it without them, unpack it if it is a zip, and give only its own files, such as statement.json; add a disclosure with --private or on the page`;
    throw new ProofError('coverage', textOf(reason));
  }
  const conclusion = historyConclusionOf(proof, options.nowSeconds);
  const [headline, ...details] = conclusion.findings;
  const findings = [headline, ...findingsOf(disclosed), ...details] as const;
  const warnings = [...conclusion.warnings, ...gapWarnings(disclosed)];
  if (isPartial(disclosed)) {
    const limit = say`It does not show whether an undisclosed record was erased, lost or withheld.`;
    return { result: 'failed', warnings, findings, limits: [...conclusion.limits, limit] };
  }
  checkWarnings(proof, warnings, options);
  return { result: warnings.length > 0 ? 'warning' : 'proven', warnings, findings, limits: conclusion.limits };
}

function countsOf({ records, disclosed }: Disclosed): string {
  return `${plural(records, 'private record')}: ${count(disclosed)} disclosed and unchanged`;
}

function findingsOf(result: Disclosed): Sentence[] {
  if (result.missing === undefined || isPartial(result)) return [];
  return [result.records === 0 ? say`It has no private records.` : say`${countsOf(result)}, none left out.`];
}

function gapWarnings(result: Disclosed): Sentence[] {
  const { records, disclosed, missing } = result;
  if (disclosed === records) return [];
  if (missing === undefined)
    return [
      say`No private text was checked. The history has ${plural(records, 'private record')}, but no disclosure was given.`,
    ];
  const authors = Object.entries(missing).toSorted(([, one], [, other]) => other - one);
  const unnamed = authors.splice(MAX_NAMED).length;
  return [
    say`The disclosure is partial. ${countsOf(result)}, ${count(records - disclosed)} not disclosed.`,
    ...authors.map(([author, number]) => say`Not disclosed: ${count(number)} signed by ${author}.`),
    ...(unnamed > 0 ? [say`Not disclosed: records of ${plural(unnamed, 'more author')}.`] : []),
  ];
}

export function listOfFiles(paths: readonly string[]): Sentence {
  const names = paths.slice(0, MAX_NAMED).map((name): Sentence => [{ name }]);
  if (paths.length > MAX_NAMED) names.push([plural(paths.length - MAX_NAMED, 'more file')]);
  return listOf(names);
}

function checkOrder({ repeated = 0, reordered = 0 }: Disclosed): void {
  if (repeated + reordered === 0) return;
  const problem = repeated > 0 ? `has ${plural(repeated, 'repeated line')}` : 'is not in the order of the log';
  const advice = 'ask for the unedited output of `minichain disclose`, in one file for each owner';
  throw new ProofError('data', `the disclosure ${problem}: ${advice}`);
}
