import type { Hash } from '../../../consensus/codec.js';
import type { ListFile } from '../files/signers-file.js';

export interface VerifyOptions {
  readonly data?: string | undefined;
  readonly private?: readonly string[] | undefined;
  readonly tip?: Hash | undefined;
  readonly headers?: readonly string[] | undefined;
  readonly token?: string;
  readonly ca?: string;
  readonly list?: ListFile | undefined;
  readonly names?: ListFile | undefined;
  /** The files that `list` and `names` were read from. */
  readonly listPaths?: readonly string[];
  readonly network?: string | undefined;
  readonly fingerprint?: string | undefined;
  readonly need?: number | undefined;
  readonly allowWeak?: boolean | undefined;
  readonly strict?: boolean | undefined;
  readonly json?: boolean | undefined;
}
