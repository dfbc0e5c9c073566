// Checks many documents against their .tlog-proof files, with one result for each.
import { ProofError, type ProofCheck } from '../../../../consensus/proofs/proof-error.js';
import { MissingDocument, judgeTlogProof, type VerdictOptions, WeakProofError } from '../verdict.js';
import { hasProofName, type GivenFile, type IgnoredFile, type Pair } from './pair-files.js';
import { say, textOf, type Sentence } from './sentence.js';
import type { TlogProven } from './tlog-proof.js';

export type Outcome =
  | { readonly result: 'proven' | 'warning'; readonly proven: TlogProven; readonly warnings: readonly Sentence[] }
  | {
      readonly result: 'failed';
      readonly check: ProofCheck;
      readonly reason: string;
      readonly isUnread?: true;
      readonly isWeak?: true;
    }
  | { readonly result: 'no-proof' }
  | { readonly result: 'no-document' };

/** `document` and `proof` are paths. */
export type AuditRow = { readonly document: string | undefined; readonly proof: string | undefined } & Outcome;

export interface Audit {
  readonly rows: readonly AuditRow[];
  readonly ignored: readonly IgnoredFile[];
}

/**
 * @param readAgain reads a document whose content was not kept. The content is needed only to tell the user if nothing
 * but the line breaks differs.
 */
export async function auditPair(
  { document, proof }: Pair,
  options: VerdictOptions,
  readAgain: (document: GivenFile) => Promise<GivenFile>,
): Promise<AuditRow> {
  const row = checkPair({ document, proof }, options);
  if (document === undefined || row.result !== 'failed' || row.check !== 'data') return row;
  return checkPair({ document: await readAgain(document), proof }, options);
}

function checkPair({ document, proof }: Pair, options: VerdictOptions): AuditRow {
  return { document: document?.path, proof: proof?.path, ...outcomeOf(document, proof, options) };
}

export function isAllProven({ rows }: Audit): boolean {
  return rows.length > 0 && rows.every((row) => 'proven' in row);
}

function outcomeOf(document: GivenFile | undefined, proof: GivenFile | undefined, options: VerdictOptions): Outcome {
  if (document?.problem !== undefined)
    return { result: 'failed', check: 'data', reason: document.problem, isUnread: true };
  if (proof === undefined) return { result: 'no-proof' };
  if (proof.problem !== undefined) return { result: 'failed', check: 'format', reason: proof.problem };
  try {
    const { proven, warnings } = judgeTlogProof(proof.bytes ?? '', document, options);
    checkProofName(proof);
    return { result: warnings.length === 0 ? 'proven' : 'warning', proven, warnings };
  } catch (error) {
    if (error instanceof MissingDocument) return { result: 'no-document' };
    if (!(error instanceof ProofError)) throw error;
    return {
      result: 'failed',
      check: error.check,
      reason: error.message,
      ...(error instanceof WeakProofError && { isWeak: true }),
    };
  }
}

/** A proof can carry lines that nobody has signed, so its file can be made to look like a document. */
function checkProofName(proof: GivenFile): void {
  if (hasProofName(proof)) return;
  const reason = say`${{ name: proof.path }} is a proof under the name of a document, and is not proven itself: ask for that document, or rename the file so that it ends in .tlog-proof`;
  throw new ProofError('coverage', textOf(reason));
}
