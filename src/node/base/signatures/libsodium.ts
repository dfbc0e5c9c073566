import sodium from 'sodium-native';
import { setVerifier } from '../../../consensus/ed25519.js';

/**
 * Makes libsodium verify every Ed25519 signature of this process. It takes less than half of OpenSSL's time for a key
 * that is new. Call this before the first signature is checked.
 *
 * There is no fallback if the package does not load, because a second library would be a second source of verdicts.
 */
export function useLibsodium(): void {
  setVerifier((message, key, signature) => sodium.crypto_sign_verify_detached(signature, message, key));
}
