// Caches signature checks. All nodes of a run share one process and verify the same signatures, so each is verified
// only once.
import sodium from 'sodium-native';

const MAX_CACHED = 10_000;
const verify = sodium.crypto_sign_verify_detached;
const results = new Map();

sodium.crypto_sign_verify_detached = (...parts) => {
  const cacheKey = parts.map((bytes) => Buffer.from(bytes).toString('base64')).join();
  if (results.size > MAX_CACHED) results.clear();
  if (!results.has(cacheKey)) results.set(cacheKey, verify(...parts));
  return results.get(cacheKey);
};
