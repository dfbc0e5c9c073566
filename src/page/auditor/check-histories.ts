// Finds the histories among the files that an auditor has added, and checks each.
import { isHistoryFolder, isPartOfHistory, partsIn } from '../../consensus/proofs/history/folder.js';
import {
  checkHistoryProof,
  type HistoryFiles,
  type HistoryProven,
} from '../../consensus/proofs/history/history-proof.js';
import type { CosignatureOptions } from '../../consensus/proofs/log/cosignatures.js';
import type { GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { nameOf } from './read-files.js';

const MAX_SHOWN_ENTRIES = 200;

export type HistoryOutcome =
  | { readonly kind: 'proven'; readonly proven: HistoryProven }
  | { readonly kind: 'failed'; readonly error: ProofError }
  | { readonly kind: 'incomplete'; readonly missing: string };

/** `folder` is the path of a folder or a zip, or is empty for files that were added without their folder. */
export type HistoryResult = { readonly folder: string } & HistoryOutcome;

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
  const byName = new Map(files.map((file) => [nameOf(file), file]));
  const parts: HistoryFiles[] = [];
  try {
    for (const { label, ...names } of partsIn([...byName.keys()])) {
      const statement = byName.get(names.statement);
      const history = byName.get(names.history);
      const signed = names.signatures.flatMap((name) => byName.get(name) ?? []);
      if (statement === undefined) return { kind: 'incomplete', missing: names.statement };
      if (history === undefined) return { kind: 'incomplete', missing: names.history };
      if (signed.length === 0) {
        return { kind: 'incomplete', missing: `the signatures${label ? ` of ${label}` : ''}, which end in .sig` };
      }
      const signatures = signed.map((file) => ({ name: nameOf(file), bytes: bytesOf(file) }));
      parts.push({ label, statement: bytesOf(statement), history: bytesOf(history), signatures });
    }
    return { kind: 'proven', proven: checkHistoryProof(parts, options, MAX_SHOWN_ENTRIES) };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { kind: 'failed', error };
  }
}

function bytesOf(file: GivenFile): Uint8Array {
  if (file.bytes !== undefined) return file.bytes;
  throw new ProofError('format', `${textOf([{ name: nameOf(file) }])}: ${file.problem ?? 'it is too large'}`);
}
