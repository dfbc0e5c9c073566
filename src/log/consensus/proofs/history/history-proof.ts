// The offline check that a history is complete (docs/log/history.md).
import { startSha256 } from '../../../../consensus/hash.js';
import type { HistoryEntry } from '../../history/line.js';
import { readStatement, type HistoryStatement } from '../../history/statement.js';
import type { CosignatureOptions } from '../log/cosignatures.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { HISTORY_FILE, STATEMENT_FILE } from './folder.js';
import { isStatedHistory, linesOf, readLine, restoredText } from './history-file.js';
import { checkContinues, checkLast } from './parts.js';
import { checkSigners, joinSigners, type HistorySigners, type SignatureFile } from './signers.js';

/** The files of a whole history, or of one part. */
export interface HistoryFiles {
  /** Names the part in messages. */
  readonly label?: string | undefined;
  readonly statement: Uint8Array;
  readonly history: Uint8Array;
  readonly signatures: readonly SignatureFile[];
}

/** `count` and `sha256` cover all parts together. `requestId` is that of the first part. */
export interface HistorySummary extends Omit<HistoryStatement, 'part'>, HistorySigners {
  /** The number of parts; 1 for a short history. */
  readonly parts: number;
  /** The number of entries whose author is among `stolenKeys`. */
  readonly stolenEntries: number;
}

export interface HistoryProven extends HistorySummary {
  /** The entries, oldest first. */
  readonly entries: readonly HistoryEntry[];
}

interface CheckedPart {
  readonly statement: HistoryStatement;
  readonly signers: HistorySigners;
  readonly entries: HistoryEntry[];
}

/** Checks the parts of a history in order, and keeps none of their entries. Only `finish` says that it is complete. */
export class HistoryCheck {
  readonly #options: CosignatureOptions;
  readonly #hash = startSha256();
  #checked: { first: HistoryStatement; latest: HistoryStatement; signers: HistorySigners } | undefined;
  #count = 0;
  #parts = 0;
  #stolenEntries = 0;

  constructor(options: CosignatureOptions) {
    this.#options = options;
  }

  /** @throws ProofError */
  add(files: HistoryFiles): CheckedPart {
    const earlier = this.#checked;
    const network = earlier?.signers.network.genesis ?? this.#options.network;
    const { statement, signers, entries } = labelled(files.label, () =>
      checkPart(files, { ...this.#options, network }),
    );
    checkContinues(earlier?.latest, statement);
    this.#checked = {
      first: earlier?.first ?? statement,
      latest: statement,
      signers: earlier === undefined ? signers : joinSigners(earlier.signers, signers),
    };
    this.#hash.update(files.history);
    this.#count += statement.count;
    this.#parts += 1;
    const stolen = new Set<string | null>(signers.stolenKeys);
    this.#stolenEntries += entries.filter(({ author }) => stolen.has(author)).length;
    return { statement, signers, entries };
  }

  /** @throws ProofError unless the parts reach the cut-off. */
  finish(): HistorySummary {
    if (this.#checked === undefined) throw new ProofError('format', 'the proof has no statement');
    const { first, latest, signers } = this.#checked;
    checkLast(latest);
    const { requestId, query, before, time, listVersion } = first;
    const whole = { count: this.#count, sha256: Buffer.from(this.#hash.digest()).toString('hex'), parts: this.#parts };
    return { requestId, query, before, time, listVersion, ...whole, ...signers, stolenEntries: this.#stolenEntries };
  }
}

/** @throws ProofError unless enough members have signed that the history is complete. */
export function checkHistoryProof(parts: readonly HistoryFiles[], options: CosignatureOptions): HistoryProven {
  const check = new HistoryCheck(options);
  const entries = parts.flatMap((part) => check.add(part).entries);
  return { ...check.finish(), entries };
}

function labelled(label: string | undefined, check: () => CheckedPart): CheckedPart {
  try {
    return check();
  } catch (error) {
    if (label === undefined || !(error instanceof ProofError)) throw error;
    throw new ProofError(error.check, `in ${label}, ${error.message}`);
  }
}

function checkPart(files: HistoryFiles, options: CosignatureOptions): CheckedPart {
  const text = Buffer.from(restoredText(files.statement));
  const statement = readStatement(text.toString('utf8'));
  if (statement === undefined) {
    throw new ProofError(
      'format',
      `${STATEMENT_FILE} is not a statement about a history: it was edited or reformatted, or it needs a newer minichain`,
    );
  }
  const signers = checkSigners(text, statement, files.signatures, options);
  const entries = statedEntries(files.history, statement);
  // This check comes last, because its error tells the user that nothing is wrong except the line endings or the
  // encoding.
  if (Buffer.compare(text, files.statement) !== 0) throw convertedError('format', STATEMENT_FILE);
  return { statement, signers, entries };
}

/**
 * @returns the entries.
 * @throws ProofError unless these are the bytes that the statement describes.
 */
export function statedEntries(file: Uint8Array, statement: HistoryStatement): HistoryEntry[] {
  const lines = linesOf(file);
  if (!isStatedHistory(file, statement)) {
    if (isStatedHistory(Buffer.from(lines.join('')), statement)) throw convertedError('data', HISTORY_FILE);
    const change =
      lines.length === statement.count
        ? 'a line was changed, replaced or moved'
        : `its number of lines is ${lines.length}, not ${statement.count}`;
    throw new ProofError('data', `${HISTORY_FILE} is not the history that the statement describes: ${change}`);
  }
  if (lines.length !== statement.count) {
    throw new ProofError(
      'format',
      `the statement counts ${statement.count} entries, but its history has ${lines.length}`,
    );
  }
  return lines.map((line, at) => {
    const entry = readLine(line);
    if (entry !== undefined) return entry;
    throw new ProofError('format', `line ${at + 1} of ${HISTORY_FILE} is not an entry of a history`);
  });
}

function convertedError(check: 'format' | 'data', name: string): ProofError {
  return new ProofError(
    check,
    `${name} has the right text, but its line ends or encoding were changed, probably by an editor or by git: ask for the original folder in a zip or tar archive`,
  );
}
