import { RuleError } from '../../src/consensus/rule-error.js';
import { WireError } from '../../src/node/core/peers/protocol/messages.js';
import { ProofError } from '../../src/consensus/proofs/proof-error.js';
import type { Outcome } from './fuzz.js';

const REFUSALS = [RuleError, WireError, ProofError];

/** Runs a decoder. A rule violation, wire error or invalid proof counts as a rejection; any other error is rethrown. */
export function outcomeOf(decode: () => void): Outcome {
  try {
    decode();
    return 'accepted';
  } catch (error) {
    if (REFUSALS.some((kind) => error instanceof kind)) return 'rejected';
    throw error;
  }
}

export function check(isTrue: boolean, what: string): asserts isTrue {
  if (!isTrue) throw new Error(what);
}
