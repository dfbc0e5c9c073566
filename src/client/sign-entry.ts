import { isHash } from '../consensus/codec.js';
import { signerOf } from '../consensus/ed25519.js';
import { RuleError } from '../consensus/rule-error.js';
import { bytesToSign, encodeArmour, publicKeyLine, signatureNamespace } from '../consensus/ssh-signature.js';
import { checkSignature, decodeTransaction } from '../consensus/transaction.js';
import { whyNotToSign } from '../consensus/proofs/witness/statement.js';
import { checkArgument } from './arguments.js';
import { bytesOfBase64 } from './bytes.js';
import { MinichainError } from './minichain-error.js';
import { prepareSigned, type PreparedEntry } from './prepare-entry.js';
import { readKeyFile } from '../consensus/private-key.js';

/** An Ed25519 key that is stored elsewhere, such as in WebCrypto, a key service or an agent. */
export interface SigningKey {
  /** The 32 bytes of the public key, or the line in its .pub file. */
  readonly publicKey: Uint8Array | string;
  /** Returns the plain Ed25519 signature of the bytes, which is 64 bytes long. */
  sign(bytes: Uint8Array<ArrayBuffer>): Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>;
}

/**
 * Like prepareEntry, but signs the text locally, as `ssh-keygen -Y sign` does. The same key and text always produce the
 * same entry.
 * @param key the content of a private key file in OpenSSH or PEM format, or an external SigningKey.
 * @param genesis identifies the network for which the entry is signed. Use `genesis` from GET /network.
 * @throws MinichainError `bad-key`, `bad-genesis`, `witness-statement`, `bad-sig`, or the code of a broken rule.
 */
export async function signEntry(data: string, key: string | SigningKey, genesis: string): Promise<PreparedEntry> {
  checkArgument('data', data, 'a string');
  if (!isHash(genesis)) {
    throw new MinichainError({
      code: 'bad-genesis',
      detail: 'the genesis is the 64 hex digits that GET /network shows',
    });
  }
  if (typeof key === 'string' && /^\S+$/.test(key)) throw badKey('give the text of the key file, not its name');
  if (typeof key !== 'string' && typeof key?.sign !== 'function') {
    throw badKey('give the key file as text (readFile with "utf8"), or an object with `publicKey` and `sign`');
  }
  const refusal = whyNotToSign(data);
  if (refusal !== undefined) throw new MinichainError({ code: 'witness-statement', detail: refusal });
  const signer = typeof key === 'string' ? keyOfFile(key) : key;
  const namespace = signatureNamespace(genesis);
  const bytes = new Uint8Array(bytesToSign(new TextEncoder().encode(data), namespace));
  const signature = new Uint8Array(await signer.sign(bytes));
  const publicKey = typeof signer.publicKey === 'string' ? keyOfLine(signer.publicKey) : signer.publicKey;
  const entry = prepareSigned(data, encodeArmour({ publicKey, signature }, namespace));
  // Verify the signature, because the caller's `sign` function may have used another key, or signed a hash of the
  // bytes.
  try {
    checkSignature(decodeTransaction(entry.bytes), genesis);
  } catch (error) {
    if (!(error instanceof RuleError)) throw error;
    throw new MinichainError({ code: error.code, detail: error.message, cause: error });
  }
  return entry;
}

function keyOfFile(text: string): SigningKey {
  const file = readKeyFile(text);
  if (file.kind === 'private') {
    const { publicKey, seed } = file.key;
    return { publicKey, sign: signerOf(seed) };
  }
  throw badKey(
    file.kind === 'refused'
      ? file.reason
      : file.kind === 'public'
        ? 'it is the public key: give the file without .pub'
        : 'it has a passphrase: remove it from a copy with `ssh-keygen -p`, or give the `signature` that `ssh-keygen -Y sign` makes',
  );
}

function keyOfLine(line: string): Uint8Array {
  const [type, base64 = ''] = line.trim().split(/\s+/);
  const key = bytesOfBase64(base64)?.subarray(-32);
  if (key !== undefined && publicKeyLine(key) === `${type} ${base64}`) return key;
  throw badKey('`publicKey` is not a line such as "ssh-ed25519 AAAA..."');
}

function badKey(reason: string): MinichainError {
  return new MinichainError({ code: 'bad-key', detail: `the key cannot sign: ${reason}` });
}
