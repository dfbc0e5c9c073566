import type { Signature } from '../../../consensus/membership/roster.js';
import type { ListedMember } from '../../../consensus/membership/version.js';
import { fingerprintOfKey } from '../../../consensus/membership/version.js';
import type { Member } from '../../../../consensus/proofs/allowed-signers.js';
import { isCosignedBy, keyOf, type Cosignature } from '../../../consensus/proofs/log/checkpoint.js';

/** A verified cosignature, with the key that created it. */
export type CheckedCosignature = Cosignature & Signature;

/** Checks cosignatures against a set of keys. */
export class Cosigners {
  readonly #members: readonly Member[];

  constructor(listed: readonly ListedMember[]) {
    const undated = { namespaces: undefined, validAfter: 0, validBefore: Infinity };
    this.#members = Array.from(
      Map.groupBy(listed, ({ name }) => name),
      ([name, keys]) => ({
        name,
        keys: keys.map(({ key }) => ({
          ...undated,
          names: [name],
          fingerprint: fingerprintOfKey(key),
          publicKey: Buffer.from(key, 'hex'),
        })),
      }),
    );
  }

  /** Returns the verified cosignature, or undefined unless one of the keys signed the text. */
  check(signature: Cosignature, text: string): CheckedCosignature | undefined {
    const signer = keyOf(signature, this.#members);
    if (signer === undefined || !isCosignedBy(signature, text, signer)) return undefined;
    return { ...signature, key: Buffer.from(signer.publicKey).toString('hex') };
  }
}
