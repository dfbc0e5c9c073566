import type { Hash } from '../codec.js';
import { RuleError } from '../rule-error.js';
import { fingerprintOf } from '../ssh-signature.js';
import { checkSignature, checkTransaction, decodeTransaction, isEntry, type Entry } from '../transaction.js';
import { ProofError } from './proof-error.js';

export interface ReadEntry {
  readonly entry: Entry | undefined;
  readonly author: string | undefined;
}

/**
 * Decodes and validates an entry.
 * @param id the expected id, or undefined to accept any.
 * @param genesis identifies the network that the entry must be signed for. If undefined, the signature is not checked.
 * @throws ProofError `transaction` unless the bytes are a valid entry with this id; `signature` if its signature is
 * invalid.
 */
export function readEntry(
  bytes: Uint8Array,
  id: Hash | undefined,
  genesis: Hash | undefined,
): ReadEntry & { readonly entry: Entry } {
  return withProofErrors(() => {
    const transaction = decodeTransaction(bytes);
    checkTransaction(transaction);
    if (!isEntry(transaction)) throw new ProofError('transaction', 'the transaction is a coinbase, not an entry');
    // Any change to the entry also changes its id. Check the signature first, so that a forgery is reported as a bad
    // signature and not as a wrong id.
    const author = checkAuthor(transaction, genesis);
    if (id !== undefined && transaction.id !== id) {
      throw new ProofError('transaction', `the transaction has the id ${transaction.id}, but the proof is for ${id}`);
    }
    return { entry: transaction, author };
  });
}

/** Like readEntry, but returns undefined fields if the entry's bytes are not available. */
export function readIfAny(bytes: Uint8Array | undefined, id: Hash, genesis: Hash | undefined): ReadEntry {
  return bytes === undefined ? { entry: undefined, author: undefined } : readEntry(bytes, id, genesis);
}

/** Calls `read` and converts a RuleError into a ProofError `transaction`. */
export function withProofErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof RuleError) throw new ProofError('transaction', `the entry ${error.message}`);
    throw error;
  }
}

/**
 * @returns the fingerprint of the entry's signing key.
 * @throws ProofError `signature`.
 */
function checkAuthor(entry: Entry, genesis: Hash | undefined): string | undefined {
  if (entry.kind !== 'signed' || genesis === undefined) return undefined;
  try {
    checkSignature(entry, genesis);
  } catch (error) {
    if (error instanceof RuleError) throw new ProofError('signature', error.message);
    throw error;
  }
  return fingerprintOf(entry.publicKey);
}
