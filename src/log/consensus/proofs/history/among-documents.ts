// Histories that an auditor was given together with documents.
import { summaryOf } from '../log/audit-report.js';
import { isAllProven, type Audit } from '../log/audit.js';
import type { GivenFile, IgnoredFile, Pair } from '../log/pair-files.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { historyNamesIn, isStatementOrHistory } from './folder.js';

const folderOf = ({ path }: GivenFile): string =>
  path.slice(0, Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1);
const nameOf = (file: GivenFile): string => file.path.slice(folderOf(file).length);

/** Returns the files of each unpacked history, with its enclosed list, by folder. A stamped file stays a document. */
export function historyFoldersIn(pairs: readonly Pair[]): Map<string, GivenFile[]> {
  const folders = new Map<string, GivenFile[]>();
  for (const { document, proof } of pairs) {
    if (document === undefined || proof !== undefined) continue;
    if (!folders.has(folderOf(document))) folders.set(folderOf(document), []);
    folders.get(folderOf(document))!.push(document);
  }
  // Among stamped documents, a lone statement.json is probably a document too.
  const minFiles = pairs.some(({ proof }) => proof !== undefined) ? 2 : 1;
  for (const [folder, files] of folders) {
    const names = historyNamesIn(files.map(nameOf));
    const own = files.filter((file) => names.has(nameOf(file)));
    if (own.length >= minFiles && own.map(nameOf).some(isStatementOrHistory)) folders.set(folder, own);
    else folders.delete(folder);
  }
  return folders;
}

/**
 * Decides whether a zip among documents is checked as a history, if it is not stamped. The note says why it is not.
 * @param holdsHistory throws ProofError if the zip cannot be read.
 */
export async function classifyZip(
  path: string,
  holdsHistory: () => boolean | Promise<boolean>,
): Promise<{ readonly isHistory: boolean; readonly note?: IgnoredFile }> {
  try {
    return { isHistory: await holdsHistory() };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { isHistory: false, note: { path: `${path}/*`, reason: `not checked as a history; ${error.message}` } };
  }
}

export type HistoryState = 'proven' | 'warning' | 'failed';

/** Returns one conclusion for all documents and histories. */
export function overallResultOf(
  audit: Audit,
  histories: readonly HistoryState[],
): { readonly holds: boolean; readonly hasWarnings: boolean; readonly summary: string } {
  const { rows } = audit;
  const hasWarnings = histories.includes('warning') || rows.some(({ result }) => result === 'warning');
  if (histories.length === 0) return { holds: isAllProven(audit), hasWarnings, summary: summaryOf(audit) };
  const provenHistories = histories.filter((state) => state !== 'failed').length;
  const provenRows = rows.filter((row) => 'proven' in row).length;
  const holds = provenHistories === histories.length && provenRows === rows.length;
  const counts = [`${provenHistories} of ${histories.length} ${histories.length === 1 ? 'history' : 'histories'}`];
  if (rows.length > 0) counts.push(`${provenRows} of ${rows.length} ${rows.length === 1 ? 'document' : 'documents'}`);
  const valid = `Every proof is valid${hasWarnings ? ', but read the warnings' : ''}`;
  return {
    holds,
    hasWarnings,
    summary: `${holds ? valid : 'Not everything is proven'}: ${counts.join(' and ')} proven.`,
  };
}
