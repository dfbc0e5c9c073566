import '../../consensus/browser/buffer.js';
import { signEntry } from '../../client/sign-entry.js';
import type { PreparedEntry } from '../../client/prepare-entry.js';
import { publicKeyOf, signWith } from '../../consensus/ed25519.js';
import { publicKeyLine } from '../../consensus/ssh-signature.js';

export interface SignedHere {
  readonly entry: PreparedEntry;
  /** The public key, in ssh-keygen format. */
  readonly author: string;
}

/** Generates a key, signs this text with it, and discards the key. */
export async function signOnce(text: string, genesis: string): Promise<SignedHere> {
  const seed = crypto.getRandomValues(new Uint8Array(32));
  const publicKey = publicKeyOf(seed);
  const entry = await signEntry(text, { publicKey, sign: (bytes) => signWith(seed, bytes) }, genesis);
  return { entry, author: publicKeyLine(publicKey) };
}
