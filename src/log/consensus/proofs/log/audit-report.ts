// Describes an audit in sentences, for the terminal, the page and the saved report.
import { isAllProven, type Audit, type AuditRow } from './audit.js';
import { momentInWords, say, textOf, visible, type Sentence } from './sentence.js';
import type { TlogProven } from './tlog-proof.js';
import { ASK_MEMBERS, conditionOf, signersOf } from './conclusion.js';

export const RESULT_NAMES: Readonly<Record<AuditRow['result'], string>> = {
  proven: 'proven',
  warning: 'warning',
  failed: 'failed',
  'no-proof': 'no proof',
  'no-document': 'no document',
};

/**
 * Returns one valid proof for each distinct fingerprint of the member list. One audit can see several fingerprints,
 * because a plain members.txt has a different fingerprint in each network.
 */
export function listsOf({ rows }: Audit): TlogProven[] {
  const proofs = rows.flatMap((row) => ('proven' in row ? row.proven : []));
  return [...new Map(proofs.map((proven) => [proven.fingerprint, proven])).values()];
}

export function conditionsOf(audit: Audit): Sentence[] {
  return listsOf(audit).flatMap(({ isPinned, fingerprint }) => (isPinned ? [] : [conditionOf(fingerprint)]));
}

/** Returns a summary such as "Not everything is proven: 47 proven, 2 failed, 1 without a proof." */
export function summaryOf(audit: Audit): string {
  const words = {
    ...RESULT_NAMES,
    warning: 'with a warning',
    'no-proof': 'without a proof',
    'no-document': 'without a document',
  };
  const counts = Object.entries(words).flatMap(([result, word]) => {
    const { length } = audit.rows.filter((row) => row.result === result);
    return length === 0 ? [] : `${length} ${word}`;
  });
  if (counts.length === 0) return 'There is no document or proof to check.';
  if (!isAllProven(audit)) return `Not everything is proven: ${counts.join(', ')}.`;
  const hasWarnings = audit.rows.some(({ result }) => result === 'warning');
  return `Every proof is valid${hasWarnings ? ', but read the warnings' : ''}: ${counts.join(', ')}.`;
}

/** Names what a row is about. A proof without a document proves its text, whatever its file is called. */
export function titleOf(row: AuditRow): Sentence {
  if (row.document === undefined && 'proven' in row)
    return say`the text ${{ name: row.proven.entry.data, isText: true }}`;
  return [{ name: (row.document ?? row.proof)! }];
}

export function detailsOf(row: AuditRow): Sentence[] {
  if (row.result === 'no-proof')
    return [
      say`No proof was given for this document. Ask the sender for its .tlog-proof, or leave it out to verify the rest.`,
    ];
  if (row.result === 'no-document') return [say`The document of this proof was not given. Ask the sender for it.`];
  if (row.result === 'failed') {
    const meaning = row.check === 'data' && !row.isUnread ? 'Another document, or it was changed. ' : '';
    return [say`${meaning}The check "${row.check}" failed: ${visible(row.reason, Infinity)}.`];
  }
  const { proven, warnings } = row;
  const finding = say`Existed by ${momentInWords(proven.timeSeconds)}; signed by ${signersOf(proven)}.`;
  return [...warnings, finding];
}

/** A paragraph of the report. Details are indented under their row. */
export interface ReportLine {
  readonly text: string;
  readonly isDetail?: boolean;
}

/** The whole audit as plain text. Empty lines separate its parts. */
export function reportOf(audit: Audit, summary: string = summaryOf(audit)): ReportLine[] {
  const line = (sentence: Sentence): ReportLine => ({ text: textOf(sentence) });
  const detail = (sentence: Sentence): ReportLine => ({ text: textOf(sentence), isDetail: true });
  const rows = audit.rows.flatMap((row) => [
    line(say`${RESULT_NAMES[row.result].toUpperCase()}: ${titleOf(row)}`),
    ...(row.proof !== undefined && (row.document !== undefined || 'proven' in row)
      ? [detail(say`Proof: ${{ name: row.proof }}`)]
      : []),
    ...detailsOf(row).map(detail),
  ]);
  const ignored = audit.ignored.map(({ path, reason }) => line(say`Ignored: ${{ name: path }} (${reason})`));
  const lists = listsOf(audit).flatMap(({ network, fingerprint, isPinned }) => [
    line(say`The member list of network ${{ name: network.name }} has the fingerprint`),
    detail([fingerprint]),
    line([isPinned ? 'That is the fingerprint that you gave.' : ASK_MEMBERS]),
  ]);
  const parts = [conditionsOf(audit).map(line), rows, ignored, lists, [line([summary])]];
  return parts.filter((part) => part.length > 0).flatMap((part, at) => (at === 0 ? part : [{ text: '' }, ...part]));
}
