// All nodes of a run check the same signatures, in one process. With this module the first check answers for the others.
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

const MOST_KEPT = 10_000;
const { verify } = crypto;
const answers = new Map();

crypto.verify = (algorithm, message, key, signature) => {
  if (!Buffer.isBuffer(key.key)) return verify(algorithm, message, key, signature);
  const question = [message, key.key, signature].map((bytes) => Buffer.from(bytes).toString('base64')).join();
  if (answers.size > MOST_KEPT) answers.clear();
  if (!answers.has(question)) answers.set(question, verify(algorithm, message, key, signature));
  return answers.get(question);
};
syncBuiltinESMExports();
