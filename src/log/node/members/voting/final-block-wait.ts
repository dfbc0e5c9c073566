import type { Hash } from '../../../../consensus/codec.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';

/**
 * Measures how long this node has been waiting for a block that a certificate shows to be final. That is its evidence of
 * lagging. One member can report any height, and the number of certificates says too little, because they queue behind
 * the blocks that are being downloaded.
 *
 * One block is watched at a time, and the wait starts again if that block arrives within a timeout. A node that is always
 * a block behind therefore never waits long.
 */
export class FinalBlockWait {
  /** The times are monotonic. */
  #wait: { readonly startMs: number; readonly watched: Hash; readonly watchedSinceMs: number } | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly hasBlock: (hash: Hash) => boolean,
  ) {}

  /** Returns the wait so far in milliseconds, or 0 if no final block is missing. */
  update(missingFinalBlock: Hash | undefined, timeoutMs: number): number {
    const nowMs = this.clock.monotonicMs();
    const wait = this.#wait;
    if (missingFinalBlock === undefined) this.#wait = undefined;
    else if (wait === undefined || this.hasBlock(wait.watched)) {
      const wasLate = wait !== undefined && nowMs - wait.watchedSinceMs > timeoutMs;
      this.#wait = { startMs: wasLate ? wait.startMs : nowMs, watched: missingFinalBlock, watchedSinceMs: nowMs };
    }
    return nowMs - (this.#wait?.startMs ?? nowMs);
  }
}
