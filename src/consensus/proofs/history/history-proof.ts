// The offline check that a history is complete (docs/history.md).
import { sha256 } from '../../hash.js';
import { historyLine, type HistoryEntry } from '../../history/line.js';
import { readStatement, type HistoryStatement } from '../../history/statement.js';
import type { CosignatureOptions } from '../log/cosignatures.js';
import { plainText } from '../plain-text.js';
import { ProofError } from '../proof-error.js';
import { HISTORY_FILE, STATEMENT_FILE } from './folder.js';
import { checkSigners, type HistorySigners, type SignatureFile } from './signers.js';

export interface HistoryFiles {
  readonly statement: Uint8Array;
  readonly history: Uint8Array;
  readonly signatures: readonly SignatureFile[];
}

export interface HistoryProven extends HistoryStatement, HistorySigners {
  /** The entries, oldest first. */
  readonly entries: readonly HistoryEntry[];
}

/** @throws ProofError unless enough members have signed that the history is complete. */
export function checkHistoryProof(files: HistoryFiles, options: CosignatureOptions): HistoryProven {
  const text = Buffer.from(restoredText(files.statement));
  const statement = readStatement(text.toString('utf8'));
  if (statement === undefined) {
    throw new ProofError(
      'format',
      `${STATEMENT_FILE} is not a statement about a history: it was edited or reformatted, or it needs a newer minichain`,
    );
  }
  const signers = checkSigners(text, statement, files.signatures, options);
  const entries = checkHistory(files.history, statement);
  // This check comes last, because its error tells the user that nothing is wrong except the line endings or the
  // encoding.
  if (Buffer.compare(text, files.statement) !== 0) throw convertedError('format', STATEMENT_FILE);
  return { ...statement, ...signers, entries };
}

/**
 * @returns the entries.
 * @throws ProofError unless these are the bytes that the statement describes.
 */
export function checkHistory(file: Uint8Array, statement: HistoryStatement): HistoryEntry[] {
  const isStated = (bytes: Uint8Array): boolean => sha256(bytes).toString('hex') === statement.sha256;
  const text = restoredText(file);
  const lines = text === '' ? [] : text.split('\n').map((line) => `${line}\n`);
  if (!isStated(file)) {
    if (isStated(Buffer.from(lines.join('')))) throw convertedError('data', HISTORY_FILE);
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
  return lines.map(readLine);
}

function readLine(line: string, at: number): HistoryEntry {
  try {
    const entry = JSON.parse(line) as HistoryEntry;
    if (typeof entry.data === 'string' && historyLine(entry) === line) return entry;
  } catch {
    // Reported below, like any other invalid line.
  }
  throw new ProofError('format', `line ${at + 1} of ${HISTORY_FILE} is not an entry of a history`);
}

/** Undoes the encoding and line-ending changes that editors and git make. The result has no final line feed. */
function restoredText(file: Uint8Array): string {
  const bytes = plainText(file);
  const utf8 = bytes.toString('utf8');
  const text = Buffer.from(utf8).equals(bytes) ? utf8 : new TextDecoder('windows-1252').decode(bytes);
  return text.replaceAll(/\r\n?/g, '\n').replace(/\n$/, '');
}

function convertedError(check: 'format' | 'data', name: string): ProofError {
  return new ProofError(
    check,
    `${name} has the right text, but its line ends or encoding were changed, probably by an editor or by git: ask for the original folder in a zip or tar archive`,
  );
}
