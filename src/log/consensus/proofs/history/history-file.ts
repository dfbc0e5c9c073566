import { sha256 } from '../../../../consensus/hash.js';
import { historyLine, type HistoryEntry } from '../../history/line.js';
import type { HistoryStatement } from '../../history/statement.js';
import { plainText } from '../../../../consensus/proofs/plain-text.js';

export function isStatedHistory(file: Uint8Array, statement: HistoryStatement): boolean {
  return sha256(file).toString('hex') === statement.sha256;
}

export function linesOf(file: Uint8Array): string[] {
  const text = restoredText(file);
  return text === '' ? [] : text.split('\n').map((line) => `${line}\n`);
}

/** Returns undefined unless the line is exactly that of an entry. */
export function readLine(line: string): HistoryEntry | undefined {
  try {
    const entry = JSON.parse(line) as HistoryEntry;
    return typeof entry.data === 'string' && historyLine(entry) === line ? entry : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Undoes the encoding and line-ending changes that editors and git make. The result has no final line feed. Trying
 * Windows-1252 never makes a file pass: it only tells a file that was saved again from a forged one.
 */
export function restoredText(file: Uint8Array): string {
  const bytes = plainText(file);
  const utf8 = bytes.toString('utf8');
  const text = Buffer.from(utf8).equals(bytes) ? utf8 : new TextDecoder('windows-1252').decode(bytes);
  return text.replaceAll(/\r\n?/g, '\n').replace(/\n$/, '');
}
