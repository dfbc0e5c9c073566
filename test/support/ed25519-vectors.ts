import { verify } from '../../src/consensus/browser/crypto.js';
import { readVectorText } from './bitcoin.js';

export interface SignatureCase {
  readonly key: Buffer;
  readonly signature: Buffer;
  readonly message: Buffer;
}

export type Verify = (message: Buffer, key: Buffer, signature: Buffer) => boolean;

export const inBrowser: Verify = (message, key, signature) => verify(null, message, { key }, signature);

/** Reads the 914 Ed25519 test vectors of CCTV, the C2SP project's collection of cryptography test vectors. */
export function readCctv(): (SignatureCase & { readonly flags: readonly string[] })[] {
  const cases = JSON.parse(readVectorText('ed25519/cctv.json')) as {
    key: string;
    sig: string;
    msg: string;
    flags: string[] | null;
  }[];
  return cases.map(({ key, sig, msg, flags }) => ({
    key: hex(key),
    signature: hex(sig),
    message: Buffer.from(msg),
    flags: flags ?? [],
  }));
}

/** Reads the 15 test vectors of ed25519-speccheck. */
export function readSpeccheck(): SignatureCase[] {
  const cases = JSON.parse(readVectorText('ed25519/speccheck.json')) as {
    pub_key: string;
    signature: string;
    message: string;
  }[];
  return cases.map((item) => ({
    key: hex(item.pub_key),
    signature: hex(item.signature),
    message: hex(item.message),
  }));
}

/** Returns the indices of the cases whose signature `verify` accepts. */
export function validOf(cases: readonly SignatureCase[], verify: Verify): number[] {
  return cases.flatMap(({ key, signature, message }, index) => (verify(message, key, signature) ? [index] : []));
}

function hex(text: string): Buffer {
  return Buffer.from(text, 'hex');
}
