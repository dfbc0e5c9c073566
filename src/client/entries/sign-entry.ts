import { isHash } from '../../consensus/codec.js';
import { bytesToSign, encodeArmour, signatureNamespace } from '../../consensus/ssh-signature.js';
import { whyNotToSign } from '../../consensus/proofs/witness/statement.js';
import { checkArgument } from '../arguments.js';
import { MinichainError } from '../minichain-error.js';
import { prepareSigned, type PreparedEntry } from './prepare-entry.js';
import { checkOwnSignature, readSigningKey, type SigningKey } from './signing-key.js';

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
  const refusal = whyNotToSign(data);
  if (refusal !== undefined) throw new MinichainError({ code: 'witness-statement', detail: refusal });
  const { publicKey, sign } = readSigningKey(key);
  const namespace = signatureNamespace(genesis);
  const signature = await sign(bytesToSign(new TextEncoder().encode(data), namespace));
  const entry = prepareSigned(data, encodeArmour({ publicKey, signature }, namespace));
  checkOwnSignature(entry.bytes, genesis);
  return entry;
}
