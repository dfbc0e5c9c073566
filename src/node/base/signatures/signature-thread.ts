import { Worker } from 'node:worker_threads';
import type { SignedParts } from '../../../consensus/transaction-kind.js';

/** The parts of all signatures in one buffer. A view that is posted by itself would copy all the memory behind it. */
export interface PackedBatch {
  readonly bytes: Uint8Array;
  readonly lengths: readonly (readonly [message: number, key: number, signature: number])[];
}

/** An idle thread ends after this time, because it holds about 10 MiB. */
const IDLE_MS = 10_000;

/** Verifies signatures with libsodium on one worker thread, which starts on demand. */
export class SignatureThread {
  /** The batches that the worker has not answered, oldest first. Callers bound their number. */
  readonly #waiting: PromiseWithResolvers<boolean[]>[] = [];
  #worker: Worker | undefined;
  #idle: NodeJS.Timeout | undefined;

  /**
   * Resolves to the verdict of isSignedBy for each signature, and rejects if the thread fails.
   * @param batch signatures that have passed checkPublicKey and checkSignatureEncoding.
   */
  verify(batch: readonly SignedParts[]): Promise<boolean[]> {
    const packed: PackedBatch = {
      bytes: Buffer.concat(batch.flat()),
      lengths: batch.map(([message, key, signature]) => [message.length, key.length, signature.length]),
    };
    clearTimeout(this.#idle);
    this.#worker ??= this.#start();
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
    this.#worker.postMessage(packed);
    const answer = Promise.withResolvers<boolean[]>();
    this.#waiting.push(answer);
    return answer.promise;
  }

  #start(): Worker {
    const extension = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
    const worker = new Worker(new URL(`./signature-worker${extension}`, import.meta.url), { name: 'signatures' })
      .on('message', (verdicts: boolean[]) => {
        if (worker !== this.#worker) return;
        this.#waiting.shift()?.resolve(verdicts);
        if (this.#waiting.length === 0) this.#idle = setTimeout(() => this.#end(), IDLE_MS).unref();
      })
      .on('error', (error) => {
        if (worker !== this.#worker) return;
        this.#end();
        for (const { reject } of this.#waiting.splice(0)) reject(error);
      });
    worker.unref();
    return worker;
  }

  #end(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}
