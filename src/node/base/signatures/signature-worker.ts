// Worker thread that verifies batches of signatures. Node.js loads this file directly, as .ts from src and as .js from
// dist.
import { parentPort } from 'node:worker_threads';
import sodium from 'sodium-native';
import type { PackedBatch } from './signature-thread.js';

function verify({ bytes, lengths }: PackedBatch): boolean[] {
  let end = 0;
  const take = (length: number): Uint8Array => bytes.subarray(end, (end += length));
  return lengths.map((length) => {
    const [message, key, signature] = [take(length[0]), take(length[1]), take(length[2])];
    return sodium.crypto_sign_verify_detached(signature, message, key);
  });
}

// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
parentPort!.on('message', (batch: PackedBatch) => parentPort!.postMessage(verify(batch)));
