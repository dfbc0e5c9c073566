// Checks the histories that an auditor has added.
import { countPrivate, judgeHistory, type Disclosed, type HistoryVerdict } from '../../common/records/disclosure.js';
import type { PrivateRecord } from '../../common/records/private-record.js';
import { partsIn } from '../../consensus/proofs/history/folder.js';
import {
  checkHistoryProof,
  type HistoryFiles,
  type HistoryProven,
} from '../../consensus/proofs/history/history-proof.js';
import type { CosignatureOptions } from '../../consensus/proofs/log/cosignatures.js';
import type { GivenFile } from '../../consensus/proofs/log/pair-files.js';
import { textOf } from '../../consensus/proofs/log/sentence.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import type { VerdictOptions } from '../../consensus/proofs/verdict.js';
import { nameOf } from './read-files.js';

interface ValidHistory {
  readonly kind: 'proven';
  readonly proven: HistoryProven;
  readonly disclosed: Disclosed;
  /** The disclosed records, by identityOf(). */
  readonly texts?: ReadonlyMap<string, PrivateRecord>;
}

type UnprovenHistory =
  | { readonly kind: 'failed'; readonly error: ProofError }
  | { readonly kind: 'incomplete'; readonly missing: string };

/** `folder` is the path of a folder or a zip, or is empty for files that were added without their folder. */
export type CheckedHistory = { readonly folder: string } & (ValidHistory | UnprovenHistory);

export type HistoryResult = { readonly folder: string } & (
  | (ValidHistory & { readonly verdict: HistoryVerdict })
  | UnprovenHistory
);

export function checkHistories(
  folders: ReadonlyMap<string, readonly GivenFile[]>,
  options: CosignatureOptions,
): CheckedHistory[] {
  return [...folders].map(([folder, files]) => ({ folder, ...outcomeOf(files, options) }));
}

export function withVerdict(
  checked: CheckedHistory,
  unchecked: readonly string[],
  options: VerdictOptions,
): HistoryResult {
  if (checked.kind !== 'proven') return checked;
  try {
    return { ...checked, verdict: judgeHistory(checked.proven, checked.disclosed, unchecked, options) };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { folder: checked.folder, kind: 'failed', error };
  }
}

function outcomeOf(files: readonly GivenFile[], options: CosignatureOptions): ValidHistory | UnprovenHistory {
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
    const proven = checkHistoryProof(parts, options);
    return { kind: 'proven', proven, disclosed: { records: countPrivate(proven.entries), disclosed: 0 } };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { kind: 'failed', error };
  }
}

function bytesOf(file: GivenFile): Uint8Array {
  if (file.bytes !== undefined) return file.bytes;
  throw new ProofError('format', `${textOf([{ name: nameOf(file) }])}: ${file.problem ?? 'it is too large'}`);
}
