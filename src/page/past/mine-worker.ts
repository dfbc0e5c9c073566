import { sha256 } from '@noble/hashes/sha2.js';
import { searchNonce } from './search.js';

// The hash function in src/consensus is not used here, because it needs a polyfill for Node's Buffer, and the worker
// would have to load its own copy of that code.
const sha256d = (bytes: Uint8Array): Uint8Array => sha256(sha256(bytes));

export interface MineRequest {
  readonly header: Uint8Array;
  readonly bits: number;
}

export type MineReport =
  | { readonly kind: 'tried'; readonly hashes: number }
  | { readonly kind: 'found'; readonly nonce: number };

const CHUNK = 20_000;
const NONCES = 2 ** 32;

const report = (message: MineReport): void => (self as unknown as Worker).postMessage(message, []);

self.addEventListener('message', ({ data: { header, bits } }: MessageEvent<MineRequest>) => {
  for (let from = 0; from < NONCES; from += CHUNK) {
    const nonce = searchNonce(header, bits, sha256d, from, from + CHUNK);
    if (nonce !== undefined) {
      report({ kind: 'tried', hashes: nonce + 1 });
      report({ kind: 'found', nonce });
      return;
    }
    report({ kind: 'tried', hashes: from + CHUNK });
  }
});
