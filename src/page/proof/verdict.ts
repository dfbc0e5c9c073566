import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { ProofError, type ProofCheck } from '../../consensus/proofs/proof-error.js';
import { stepsOfJsonProof, type Proven } from '../../consensus/proofs/work/verify-proof.js';
import { describeProof, type ProofWords } from '../../consensus/proofs/work/words.js';
import { t } from '../model/format.js';
import { inTurns } from './in-turns.js';

export interface Holds {
  readonly holds: true;
  readonly proven: Proven;
  readonly words: ProofWords;
}

export interface Fails {
  readonly holds: false;
  readonly check: ProofCheck;
  /** As the check says it. */
  readonly reason: string;
  /** Of the header that is at fault, where it is one. */
  readonly height: number | undefined;
}

export type Verdict = Holds | Fails;

/** What a check of a proof comes to. @throws what is no ProofError: a fault of the check itself. */
export async function judge(verify: () => Promise<Proven>): Promise<Verdict> {
  try {
    const proven = await verify();
    return { holds: true, proven, words: describeProof(proven) };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    return { holds: false, check: error.check, reason: error.message, height: error.height };
  }
}

/** Checks a proof as JSON by nothing but what is in it. @throws the reason of `signal`. */
export function judgeJson(proof: JsonProof, signal: AbortSignal): Promise<Verdict> {
  return judge(() => inTurns(stepsOfJsonProof(proof), signal));
}

/** Checks that come after those of the headers: when one of them fails, all headers are good. */
const AFTER_HEADERS: ReadonlySet<ProofCheck> = new Set(['merkle', 'block', 'tip', 'signers', 'network', 'undone']);

/** What the check of a proof as JSON has found of the header at this height; undefined where it did not come so far. */
export function isHeaderGood(verdict: Verdict, height: number): boolean | undefined {
  if (verdict.holds) return true;
  if (verdict.height === undefined) return AFTER_HEADERS.has(verdict.check) || undefined;
  if (height === verdict.height) return false;
  return height < verdict.height || AFTER_HEADERS.has(verdict.check) || undefined;
}

/** What is wrong with a proof that fails this check, in a few words. */
export function titleOf(check: ProofCheck): string {
  return t(`proof.wrong.${check}`);
}

/** Why a proof that fails this check cannot be right, for people who see their first one. */
export function whyOf(check: ProofCheck): string {
  return t(`proof.why.${check}`);
}
