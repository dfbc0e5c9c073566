import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { ProofError, type ProofCheck } from '../../consensus/proofs/proof-error.js';
import { stepsOfJsonProof, type Proven } from '../../consensus/proofs/work/verify-proof.js';
import { describeProof, type ProofWords } from '../../consensus/proofs/work/words.js';
import { t } from '../model/format.js';
import { runInSlices } from '../../client/time-slices.js';
import type { Wording } from './wording.js';

export interface ValidConclusion {
  readonly holds: true;
  readonly proven: Proven;
  readonly words: ProofWords;
}

export interface InvalidConclusion {
  readonly holds: false;
  readonly check: ProofCheck;
  readonly reason: string;
  /** Height of the invalid header, if the failure concerns a header. */
  readonly height: number | undefined;
}

export type Conclusion = ValidConclusion | InvalidConclusion;

/** @throws any error other than ProofError. Such an error indicates a fault in the check itself. */
export async function runCheck(verify: () => Promise<Proven>): Promise<Conclusion> {
  try {
    const proven = await verify();
    return { holds: true, proven, words: describeProof(proven) };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { holds: false, check: error.check, reason: error.message, height: error.height };
  }
}

/**
 * Checks a JSON proof using only its own contents.
 * @throws the abort reason of `signal`.
 */
export function checkJsonProof(proof: JsonProof, signal: AbortSignal): Promise<Conclusion> {
  return runCheck(() => runInSlices(stepsOfJsonProof(proof), signal));
}

/** Checks that run after the header checks. If one of these fails, all headers are valid. */
const AFTER_HEADERS: ReadonlySet<ProofCheck> = new Set(['merkle', 'block', 'tip', 'signers', 'network', 'undone']);

/**
 * Reports whether the header at this height of a JSON proof is valid. Returns undefined if the check failed before
 * reaching that header.
 */
export function isHeaderGood(conclusion: Conclusion, height: number): boolean | undefined {
  if (conclusion.holds) return true;
  if (conclusion.height === undefined) return AFTER_HEADERS.has(conclusion.check) || undefined;
  if (height === conclusion.height) return false;
  return height < conclusion.height || AFTER_HEADERS.has(conclusion.check) || undefined;
}

export function titleOf(check: ProofCheck, wording: Wording = t): string {
  return wording(`proof.wrong.${check}`);
}

export function whyOf(check: ProofCheck, wording: Wording = t): string {
  return wording(`proof.why.${check}`);
}
