// The two files of a wallet with its own key. They are OpenSSH's, so a key from ssh-keygen is a wallet too.
import { publicKeyOf } from '../../consensus/ed25519.js';
import { privateKeyFile, publicKeyLine } from '../../consensus/ssh-signature.js';
import { hexOf } from '../bytes.js';

const SEED_BYTES = 32;

export interface KeyFiles {
  /** The public key, as 64 hex digits. */
  readonly key: string;
  /** The private key file, without a passphrase. Whoever has it can spend the wallet's coins. */
  readonly secretText: string;
  /** The .pub file, which is one line. */
  readonly publicText: string;
}

/** Makes a random key. Unlike crypto.subtle, getRandomValues also exists on pages from plain HTTP. */
export function newKeyFiles(): KeyFiles {
  return keyFilesOf(crypto.getRandomValues(new Uint8Array(SEED_BYTES)));
}

/** @param seed the 32 secret bytes from which the key is derived. */
export function keyFilesOf(seed: Uint8Array): KeyFiles {
  const publicKey = publicKeyOf(seed);
  return {
    key: hexOf(publicKey),
    secretText: privateKeyFile({ publicKey, seed }),
    publicText: `${publicKeyLine(publicKey)}\n`,
  };
}
