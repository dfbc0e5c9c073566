// Finds the histories among the files that an auditor has added, and checks each.
import {
  HISTORY_FILE,
  STATEMENT_FILE,
  isHistoryFolder,
  isPartOfHistory,
  isSignatureName,
} from '../../consensus/proofs/history/folder.js';
import { checkHistoryProof, type HistoryProven } from '../../consensus/proofs/history/history-proof.js';
import type { CosignatureOptions } from '../../consensus/proofs/log/cosignatures.js';
import type { GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';

export type HistoryOutcome =
  | { readonly kind: 'proven'; readonly proven: HistoryProven }
  | { readonly kind: 'failed'; readonly error: ProofError }
  | { readonly kind: 'incomplete'; readonly missing: string };

/** `folder` is the path of a folder or a zip, or is empty for files that were added without their folder. */
export type HistoryResult = { readonly folder: string } & HistoryOutcome;

const nameOf = ({ path }: GivenFile): string => path.slice(path.lastIndexOf('/') + 1);
const folderOf = ({ path }: GivenFile): string => path.slice(0, path.lastIndexOf('/') + 1);

/** Returns the files that belong to histories, or an empty list if the auditor is checking documents. */
export function historyFilesIn(files: readonly GivenFile[]): GivenFile[] {
  if (!isHistoryFolder(files.map(nameOf))) return [];
  const folders = new Set(files.filter((file) => isHistoryFolder([nameOf(file)])).map(folderOf));
  return files.filter((file) => folders.has(folderOf(file)) && isPartOfHistory(nameOf(file)));
}

/**
 * Returns one result per folder.
 * @param files the result of historyFilesIn.
 */
export function checkHistories(files: readonly GivenFile[], options: CosignatureOptions): HistoryResult[] {
  return [...new Set(files.map(folderOf))].sort().map((folder) => ({
    folder,
    ...outcomeOf(
      files.filter((file) => folderOf(file) === folder),
      options,
    ),
  }));
}

function outcomeOf(files: readonly GivenFile[], options: CosignatureOptions): HistoryOutcome {
  const statement = files.find((file) => nameOf(file) === STATEMENT_FILE);
  const history = files.find((file) => nameOf(file) === HISTORY_FILE);
  const signed = files.filter((file) => isSignatureName(nameOf(file)));
  if (statement === undefined) return { kind: 'incomplete', missing: STATEMENT_FILE };
  if (history === undefined) return { kind: 'incomplete', missing: HISTORY_FILE };
  if (signed.length === 0) return { kind: 'incomplete', missing: 'the signatures, which end in .sig' };
  try {
    const signatures = signed.map((file) => ({ name: nameOf(file), bytes: bytesOf(file) }));
    const proven = checkHistoryProof({ statement: bytesOf(statement), history: bytesOf(history), signatures }, options);
    return { kind: 'proven', proven };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { kind: 'failed', error };
  }
}

function bytesOf(file: GivenFile): Uint8Array {
  if (file.bytes !== undefined) return file.bytes;
  throw new ProofError('format', `${textOf([{ name: nameOf(file) }])}: ${file.problem ?? 'it is too large'}`);
}
