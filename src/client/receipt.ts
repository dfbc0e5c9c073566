import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import type { TrustedHeaders } from '../consensus/proofs/work/trusted-headers.js';
import type { Proven } from '../consensus/proofs/work/verify-proof.js';
import { trustHeaders, verifyProof } from './verify.js';

/** The proof with the header of its own block alone: about 1 kB, however long the chain is. */
export function receiptOf(proof: JsonProof): JsonProof {
  const { block_height: height, block_hash: hash, anchor, headers } = proof;
  const [own, before] = [height - anchor.height - 1, height - anchor.height - 2];
  if (before >= 0) throw new RangeError('the headers of the proof do not begin with its block');
  return { ...proof, tip: { height, hash }, headers: headers.slice(own, own + 1) };
}

/**
 * Checks a receipt here, against headers that you keep. It shows that the entry is in a block of that chain; `confirmations` and
 * `work` count up to its newest header. Compare `id` or `entry.data` with yours.
 * @param receipt what `receipt` of the client or an outbox gave, or the text of its file.
 * @param headers what `headerFile` gave, or for many receipts: `trustHeaders([file])`.
 * @throws ProofError, whose `check` names what does not hold.
 */
export function verifyReceipt(receipt: JsonProof | string, headers: Uint8Array | TrustedHeaders): Proven {
  return verifyProof(receipt, { headers: ArrayBuffer.isView(headers) ? trustHeaders([headers]) : headers });
}
