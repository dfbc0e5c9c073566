import { setVerifier } from '../../../consensus/ed25519.js';

/**
 * Makes libsodium verify every Ed25519 signature of this process. It takes less than half of OpenSSL's time for a key
 * that is new. Call this before the first signature is checked.
 * @returns the error if sodium-native has no binary for this system, such as one with musl that is not Alpine Linux.
 * OpenSSL then goes on verifying every signature.
 */
export async function useLibsodium(): Promise<Error | undefined> {
  try {
    const { default: sodium } = await import('sodium-native');
    setVerifier((message, key, signature) => sodium.crypto_sign_verify_detached(signature, message, key));
    return undefined;
  } catch (error) {
    return error as Error;
  }
}
