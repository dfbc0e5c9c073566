// Finds and checks the histories among several files.
import { classifyZip, historyFoldersIn } from '../../../consensus/proofs/history/among-documents.js';
import { ENCLOSED_LIST_FILE, isZipName } from '../../../consensus/proofs/history/folder.js';
import { pairFiles, type GivenFile, type IgnoredFile } from '../../../consensus/proofs/log/pair-files.js';
import { textOf } from '../../../consensus/proofs/log/sentence.js';
import { ProofError, type ProofCheck } from '../../../../consensus/proofs/proof-error.js';
import { WeakProofError } from '../../../consensus/proofs/verdict.js';
import { CliError } from '../../../../cli/kit/exit.js';
import { isFolder } from '../../../../cli/kit/files/files.js';
import { printable, wrapped } from '../../../../cli/kit/output/format.js';
import { holdsHistory } from './history-files.js';
import { checkHistory, historyView, showHistory, withVerdict, type JudgedHistory } from './history.js';
import type { VerifyOptions } from '../../../../cli/kit/verify/options.js';

export type HistoryResult = { readonly path: string } & (
  | { readonly result: 'proven' | 'warning'; readonly checked: JudgedHistory }
  | { readonly result: 'failed'; readonly check: ProofCheck; readonly reason: string; readonly isWeak?: true }
);

interface Found {
  /** The zips and folders of the histories. */
  readonly paths: readonly string[];
  readonly otherFiles: readonly GivenFile[];
  readonly notes: readonly IgnoredFile[];
}

export async function findHistories(files: readonly GivenFile[]): Promise<Found> {
  const { pairs } = pairFiles(files);
  const histories = historyFoldersIn(pairs);
  const stamped = new Set(pairs.map(({ document, proof }) => proof && document));
  const notes: IgnoredFile[] = [];
  for (const zip of files.filter((file) => isZipName(file.path) && file.problem === undefined && !stamped.has(file))) {
    const { isHistory, note } = await classifyZip(zip.path, () => holdsHistory(zip.path));
    if (isHistory) histories.set(zip.path, [zip]);
    if (note !== undefined) notes.push(note);
  }
  const taken = new Set([...histories.values()].flat());
  const paths = [...histories.keys()].map((path) => path || '.').sort();
  return { paths, otherFiles: files.filter((file) => !taken.has(file)), notes };
}

/** @param unchecked the other files that have no result of their own, but need one. */
export async function auditHistory(
  path: string,
  options: VerifyOptions,
  unchecked: readonly string[],
): Promise<HistoryResult> {
  try {
    const alone = await checkHistory(path, options);
    // A folder's other files are judged as documents.
    const own = (names: readonly string[]): readonly string[] =>
      isFolder(path) ? names.filter((name) => name === ENCLOSED_LIST_FILE) : names;
    const files = {
      skipped: own(alone.skipped),
      unchecked: [...own(alone.unchecked), ...unchecked],
    };
    const checked = withVerdict({ ...alone, ...files }, options);
    return { path, result: checked.verdict.result === 'proven' ? 'proven' : 'warning', checked };
  } catch (error) {
    if (!(error instanceof ProofError || error instanceof CliError)) throw error;
    return {
      path,
      result: 'failed',
      check: error instanceof ProofError ? error.check : 'format',
      reason: error.message,
      ...(error instanceof WeakProofError && { isWeak: true }),
    };
  }
}

export function historyResultView(history: HistoryResult): object {
  if (history.result === 'failed') {
    const { path, result, check, reason } = history;
    return { path, result, check, reason, holds: false };
  }
  return { path: history.path, result: history.result, ...historyView(history.checked) };
}

export function showHistoryResult(history: HistoryResult, width: number): string {
  const details =
    history.result === 'failed'
      ? wrapped(`The check "${history.check}" failed: ${printable(history.reason)}.`, width - 2)
      : showHistory(history.checked, width - 2);
  const title = `${history.result.toUpperCase()}: the history in ${textOf([{ name: history.path }])}`;
  return `${title}\n${details.replaceAll(/^(?=.)/gm, '  ')}\n`;
}
