import type { Hash } from '../../../consensus/codec.js';
import type { SignerLine } from '../../../consensus/proofs/allowed-signers.js';

/** Maximum size of a proof or a header file: enough for three million hex-encoded headers in JSON. */
export const MAX_PROOF_BYTES = 500 * 1024 * 1024;

export interface VerifyOptions {
  readonly data?: string | undefined;
  readonly tip?: Hash | undefined;
  readonly headers?: readonly string[] | undefined;
  readonly list?: { readonly bytes: Buffer; readonly lines: readonly SignerLine[] } | undefined;
  readonly network?: string | undefined;
  readonly fingerprint?: string | undefined;
  readonly need?: number | undefined;
  readonly strict?: boolean | undefined;
  readonly json?: boolean | undefined;
}
