// Caches signature checks. All nodes of a run share one process and verify the same signatures, so each is verified
// only once.
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

const MAX_CACHED = 10_000;
const { verify } = crypto;
const results = new Map();

crypto.verify = (algorithm, message, key, signature) => {
  if (!Buffer.isBuffer(key.key)) return verify(algorithm, message, key, signature);
  const cacheKey = [message, key.key, signature].map((bytes) => Buffer.from(bytes).toString('base64')).join();
  if (results.size > MAX_CACHED) results.clear();
  if (!results.has(cacheKey)) results.set(cacheKey, verify(algorithm, message, key, signature));
  return results.get(cacheKey);
};
syncBuiltinESMExports();
