import type { Hash } from '../../../consensus/codec.js';
import type { SignerLine } from '../../../consensus/proofs/allowed-signers.js';

export interface VerifyOptions {
  readonly data?: string | undefined;
  readonly tip?: Hash | undefined;
  readonly headers?: readonly string[] | undefined;
  readonly token?: string;
  readonly ca?: string;
  readonly list?: { readonly bytes: Buffer; readonly lines: readonly SignerLine[] } | undefined;
  readonly network?: string | undefined;
  readonly fingerprint?: string | undefined;
  readonly need?: number | undefined;
  readonly strict?: boolean | undefined;
  readonly json?: boolean | undefined;
}
