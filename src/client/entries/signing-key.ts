import { signerOf } from '../../consensus/ed25519.js';
import { readKeyFile } from '../../consensus/private-key.js';
import { RuleError } from '../../consensus/rule-error.js';
import { checkSignature, decodeTransaction } from '../../consensus/transaction.js';
import { MinichainError } from '../minichain-error.js';

/** An Ed25519 key that is stored elsewhere, such as in WebCrypto, a key service or an agent. */
export interface SigningKey {
  /** The 32 bytes of the public key, or the line in its .pub file. */
  readonly publicKey: Uint8Array | string;
  /** Returns the plain Ed25519 signature of the bytes, which is 64 bytes long. */
  sign(bytes: Uint8Array<ArrayBuffer>): Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>;
}

export interface Signer {
  readonly publicKey: Uint8Array;
  readonly sign: (bytes: Uint8Array) => Promise<Uint8Array>;
}

/**
 * @param key the content of a private key file in OpenSSH or PEM format, or an external SigningKey.
 * @throws MinichainError `bad-key`
 */
export function readSigningKey(key: string | SigningKey): Signer {
  if (typeof key === 'string' && /^\S+$/.test(key)) throw badKey('give the text of the key file, not its name');
  if (typeof key !== 'string' && typeof key?.sign !== 'function') {
    throw badKey('give the key file as text (readFile with "utf8"), or an object with `publicKey` and `sign`');
  }
  const signing = typeof key === 'string' ? keyOfFile(key) : key;
  const publicKey = typeof signing.publicKey === 'string' ? keyOfLine(signing.publicKey) : signing.publicKey;
  if (publicKey === undefined) throw badKey('`publicKey` is not a line such as "ssh-ed25519 AAAA..."');
  return { publicKey, sign: async (bytes) => new Uint8Array(await signing.sign(new Uint8Array(bytes))) };
}

/**
 * Verifies a transaction that was just signed, because the caller's `sign` function may have used another key, or
 * signed a hash of the bytes.
 * @throws MinichainError `bad-sig`, or the code of another broken rule.
 */
export function checkOwnSignature(bytes: Uint8Array, genesis: string): void {
  try {
    checkSignature(decodeTransaction(bytes), genesis);
  } catch (error) {
    if (!(error instanceof RuleError)) throw error;
    throw new MinichainError({ code: error.code, detail: error.message, cause: error });
  }
}

/** Returns the public key in the text of a .pub file, or undefined if the text has none, several or a secret key. */
export function keyOfLine(text: string): Uint8Array | undefined {
  const file = readKeyFile(text);
  return file.kind === 'public' ? file.publicKey : undefined;
}

export function badKey(reason: string): MinichainError {
  return new MinichainError({ code: 'bad-key', detail: `the key cannot sign: ${reason}` });
}

function keyOfFile(text: string): SigningKey {
  const file = readKeyFile(text);
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return { publicKey, sign: signerOf(seed) };
  }
  if (file.kind === 'unusable') throw badKey(file.reason);
  if (file.kind === 'public') throw badKey('it is the public key: give the file without .pub');
  throw badKey(
    'it has a passphrase: remove it from a copy with `ssh-keygen -p`, or, for an entry, give the `signature` that `ssh-keygen -Y sign` makes',
  );
}
