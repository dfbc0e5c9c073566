// Decides whether a valid proof proves what the auditor was handed. `minichain verify`, verify.html and the client
// share these checks. Every refusal is a ProofError, so it is reported in the same way as a forged signature.
import type { Entry } from '../../../consensus/transaction.js';
import { WEAKNESSES, warningsOf } from './log/conclusion.js';
import type { CosignatureOptions } from './log/cosignatures.js';
import { textOf, type Sentence } from './log/sentence.js';
import { checkTlogProof, type TlogProven } from './log/tlog-proof.js';
import { stampedDigest, wrongFile, type ProofData } from '../../../consensus/proofs/proof-data.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';

export interface VerdictOptions extends CosignatureOptions {
  readonly allowWeak?: boolean | undefined;
  /** Whether a warning fails the proof. */
  readonly strict?: boolean | undefined;
  readonly nowSeconds: number;
}

/** What keeps a stamp from proving a file: the file holds a history, or is a zip whose names have two readings. */
export type Unprovable = 'history' | 'ambiguous-zip';

export interface Document extends ProofData {
  readonly path?: string | undefined;
  readonly unprovable?: Unprovable | undefined;
}

/** The proof fails only because `allowWeak` is not set. */
export class WeakProofError extends ProofError {}

/** The text that `stamp` writes. Any other entry can have a chosen salt with the length of a hash. */
const STAMP_TEXT = /^The salt is the SHA-256 /;
const UNPROVABLE: Readonly<Record<Unprovable, string>> = {
  history:
    "the history in this file is only stamped, which does not show that it is true or complete: verify the history's own zip or folder, without the proofs of its stamps; any history.jsonl beside a statement.json counts as a history",
  'ambiguous-zip':
    'the names in this zip can be read in two ways, so programs may unpack different files: ask for a new zip, or for a proof of each file',
};

/** A stamp's proof was given without the stamped file. */
export class MissingDocument extends ProofError {
  constructor() {
    super('coverage', 'the proof is for a stamped file, but no file was compared with it');
  }
}

/** @throws ProofError */
export function judgeTlogProof(
  file: Uint8Array | string,
  document: Document | undefined,
  options: VerdictOptions,
): { readonly proven: TlogProven; readonly warnings: readonly Sentence[] } {
  const proven = checkTlogProof(file, { ...options, data: document });
  checkStrength(proven, options);
  checkDocument(proven, document);
  const warnings = warningsOf(proven, document?.path, options.nowSeconds);
  checkWarnings(proven, warnings, options);
  return { proven, warnings };
}

/** @throws ProofError `signers` if the proof is weak, and the auditor has not accepted that. */
export function checkStrength(
  {
    weakness,
    signed,
    needed,
  }: Pick<TlogProven, 'weakness' | 'needed'> & { readonly signed: readonly { readonly isRetired: boolean }[] },
  { allowWeak, need }: Pick<VerdictOptions, 'allowWeak' | 'need'>,
): void {
  if (weakness === undefined || allowWeak) return;
  // `need` accepts fewer signers than a quorum, but not former members in their place.
  const current = signed.filter(({ isRetired }) => !isRetired);
  if (weakness === 'below-quorum' && need !== undefined && current.length >= needed) return;
  throw new WeakProofError(
    'signers',
    `the proof is weak, because ${WEAKNESSES[weakness]}; former members could have made it: ask a current member for a new proof`,
  );
}

/** @throws ProofError unless a stamp was compared with its file, and proves all that the file seems to be. */
export function checkDocument(
  { entry, fileSha256 }: { readonly entry: Entry | undefined; readonly fileSha256: string | undefined },
  document: Document | undefined,
): void {
  const digest = entry && STAMP_TEXT.test(entry.data) ? stampedDigest(entry) : undefined;
  if (document === undefined) {
    if (digest !== undefined) throw new MissingDocument();
    return;
  }
  // A file with the stamp's own text matches the entry, but is not the stamped file.
  if (digest !== undefined && fileSha256 === undefined) throw wrongFile(document, digest.toString('hex'));
  if (document.unprovable !== undefined) throw new ProofError('coverage', UNPROVABLE[document.unprovable]);
}

/** @throws ProofError `strict`, or `signers` for a weak proof. */
export function checkWarnings(
  { weakness, listWarnings }: Pick<TlogProven, 'weakness' | 'listWarnings'>,
  warnings: readonly Sentence[],
  { strict }: Pick<VerdictOptions, 'strict'>,
): void {
  const texts = [...warnings.map(textOf), ...listWarnings];
  if (!strict || texts.length === 0) return;
  const reason = `--strict accepts no warning: ${texts.join(' ').replace(/\.$/, '')}`;
  throw new ProofError(weakness === undefined ? 'strict' : 'signers', reason);
}
