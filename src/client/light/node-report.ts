import { ProofError } from '../../consensus/proofs/proof-error.js';
import { RuleError } from '../../consensus/rule-error.js';
import { MinichainError } from '../minichain-error.js';

const MAX_REASON_LENGTH = 120;

/**
 * What a light wallet knows about a node:
 * - `asking`: the node has not finished a turn.
 * - `current`: it has listed the wallet's transactions up to the wallet's tip.
 * - `behind`: it has listed less than that, or has said in its last turn that it is catching up.
 * - `other-branch`: its tip is not on the chain with the most work.
 * - `refused`: an answer failed one of the wallet's checks.
 * - `no-answer`, `other-network`: it could not be used.
 *
 * A `reason` is one short line of printable ASCII, and has the node's own words in quotes.
 */
export type NodeReport =
  | { readonly state: 'asking' }
  | { readonly state: 'current' | 'behind' | 'other-branch'; readonly height: number }
  | { readonly state: 'refused' | 'no-answer' | 'other-network'; readonly reason: string };

export function reportOfFailure(error: Error): NodeReport {
  if (error instanceof ProofError || error instanceof RuleError) {
    const isOtherNetwork = error instanceof ProofError && error.check === 'network';
    return { state: isOtherNetwork ? 'other-network' : 'refused', reason: harmless(error.message) };
  }
  return { state: 'no-answer', reason: reasonOf(error) };
}

/** Attackers have used a server's error text to send a wallet's users to a false update, so the text is quoted. */
export function reasonOf(error: Error): string {
  if (!(error instanceof MinichainError)) return harmless(error.message);
  if (error.status === undefined) return harmless(error.detail);
  return `it says "${harmless(error.detail).replaceAll('"', "'")}"`;
}

function harmless(text: string): string {
  const line = text.slice(0, MAX_REASON_LENGTH).replace(/[^ -~]/g, '?');
  return text.length > MAX_REASON_LENGTH ? `${line}...` : line;
}
