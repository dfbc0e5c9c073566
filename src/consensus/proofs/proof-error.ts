/**
 * The checks of a proof, in the order in which they run. These names appear in messages, in `--json` and in tests:
 * - `format`: the bytes are exactly one complete proof in a known format.
 * - `rules`: this program knows the rules of the network.
 * - `genesis`: the parameters produce the genesis that the proof names.
 * - `data`: the given file is the one that the proof is about.
 * - `transaction`: the bytes are one valid entry with the id that the proof names.
 * - `signature`: a signed entry, and each witness statement, has a valid signature for this network.
 * - `merkle`: the branch leads from the id to the Merkle root of the block.
 * - `attestation`: an OpenTimestamps proof names a block.
 * - `link`: each header names the previous one.
 * - `work`: each header's hash meets its own target.
 * - `difficulty`: each target is the one that the rules require.
 * - `time`: each time is above the median of the 11 headers before it.
 * - `block`: the block has the hash and the height that the proof names.
 * - `tip`: the headers end with the block that the proof names, or contain the one that the verifier trusts.
 * - `signers`: enough members of the verifier's list have signed the block or a later one.
 * - `fingerprint`: the list of members has the fingerprint that the verifier pinned.
 * - `network`: the trusted headers belong to the proof's network.
 * - `undone`: the block is part of the chain that the verifier trusts.
 * - `coverage`: a stamp has its file, and no proof, history or disclosure is left unchecked.
 * - `strict`: there is no warning, if the verifier demands that.
 */
export type ProofCheck =
  | 'format'
  | 'rules'
  | 'genesis'
  | 'data'
  | 'transaction'
  | 'signature'
  | 'merkle'
  | 'attestation'
  | 'link'
  | 'work'
  | 'difficulty'
  | 'time'
  | 'block'
  | 'tip'
  | 'signers'
  | 'fingerprint'
  | 'network'
  | 'undone'
  | 'coverage'
  | 'strict';

/** A proof is invalid. `check` names the failed check, and the message gives the reason in one sentence. */
export class ProofError extends Error {
  override readonly name = 'ProofError';

  constructor(
    readonly check: ProofCheck,
    message: string,
    /** Height of the header that failed the check, if the failure concerns a header. */
    readonly height?: number,
  ) {
    super(message);
  }
}

export function unlessInvalid<T>(check: () => T): T | undefined {
  try {
    return check();
  } catch (error) {
    if (error instanceof ProofError) return undefined;
    throw error;
  }
}
