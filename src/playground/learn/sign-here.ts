import { signEntry } from '../../client/entries/sign-entry.js';
import type { PreparedEntry } from '../../client/entries/prepare-entry.js';
import { publicKeyOf, signWith } from '../../consensus/ed25519.js';

/** Generates a key, signs this text with it, and discards the key. */
export async function signOnce(text: string, genesis: string): Promise<PreparedEntry> {
  const seed = crypto.getRandomValues(new Uint8Array(32));
  const publicKey = publicKeyOf(seed);
  return signEntry(text, { publicKey, sign: (bytes) => signWith(seed, bytes) }, genesis);
}
