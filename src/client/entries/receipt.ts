import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import type { TrustedHeaders } from '../../consensus/proofs/work/trusted-headers.js';
import { verifyJsonProof, type Proven } from '../../consensus/proofs/work/verify-proof.js';
import { checkArgument } from '../arguments.js';
import { trustHeaders } from '../proofs/trust-headers.js';

/**
 * Removes all headers from a proof except that of the entry's own block. The result is about 1 kB, however long the
 * chain is.
 */
export function receiptOf(proof: JsonProof): JsonProof {
  // The proof's `anchor` is the block just before its first header.
  const { block_height: height, block_hash: hash, anchor: baseBlock, headers } = proof;
  const [own, before] = [height - baseBlock.height - 1, height - baseBlock.height - 2];
  if (before >= 0) throw new RangeError('the headers of the proof do not begin with its block');
  return { ...proof, tip: { height, hash }, headers: headers.slice(own, own + 1) };
}

/**
 * Verifies a receipt offline against headers that you keep, which proves that the entry is in a block of that chain.
 * `confirmations` and `work` are counted up to the newest header. Compare the result's `id` or `entry.data` with the
 * entry that you expect.
 * @param receipt a receipt from the client's `receipt` method or from an outbox, or the text of a receipt file.
 * @param headers the result of `headerFile`. To verify many receipts, pass `trustHeaders([file])`.
 * @throws ProofError, whose `check` names the check that failed.
 */
export function verifyReceipt(receipt: JsonProof | string, headers: Uint8Array | TrustedHeaders): Proven {
  checkArgument('headers', headers, 'a Uint8Array', 'an object');
  if (receipt === undefined) checkArgument('receipt', receipt, 'a string', 'an object');
  // A receipt is about an entry, so it needs no file even if the entry is a stamp.
  const text = typeof receipt === 'string' ? receipt : JSON.stringify(receipt);
  return verifyJsonProof(text, { headers: ArrayBuffer.isView(headers) ? trustHeaders([headers]) : headers });
}
