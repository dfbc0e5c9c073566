import type { Clock, Timer } from '../../base/common/clock.js';

/** Blocks that become final less than this far apart form a burst. */
export const BURST_GAP_MS = 100;
/** During a burst of final blocks, members sign checkpoints only for blocks whose height is a multiple of this. */
export const BURST_STRIDE = 16;

/** The sizes of the log after each block. */
export interface LogSizes {
  readonly height: number;
  sizeAt(height: number): number;
  heightOf(index: number): number;
}

/**
 * Chooses the checkpoints that a member signs. A proof needs a quorum of signatures on the same checkpoint, so members
 * normally sign one for every final block. Doing so takes a fifth of the CPU time of a voting round. When blocks become
 * final in a rapid burst, members therefore sign only for every BURST_STRIDE-th block, for the last block of the burst,
 * and for blocks that a caller waits for.
 */
export class CheckpointSchedule {
  #lastFinalMs = -Infinity;
  /** The timer that ends the current burst, or undefined outside a burst. */
  #burstEnd: Timer | undefined;
  #isTipWanted = false;
  /** For each key other than this member's, the size of the largest checkpoint that the key has signed. */
  readonly #othersSizes = new Map<string, number>();

  constructor(
    private readonly clock: Clock,
    private readonly onDue: () => void,
  ) {}

  get msSinceFinal(): number {
    return this.clock.monotonicMs() - this.#lastFinalMs;
  }

  noteFinal(): void {
    this.stop();
    if (this.msSinceFinal < BURST_GAP_MS) {
      this.#burstEnd = this.clock.after(BURST_GAP_MS, () => {
        this.#burstEnd = undefined;
        this.onDue();
      });
    }
    this.#lastFinalMs = this.clock.monotonicMs();
  }

  /**
   * Requests a checkpoint for the log's last block even during a burst, because a client of this node is waiting for a
   * proof.
   */
  hurry(): void {
    this.#isTipWanted = true;
    this.onDue();
  }

  /**
   * Records a checkpoint that another member has signed. A client of that member's node may be waiting for this member
   * to sign it too.
   */
  noteSignature(key: string, size: number): void {
    this.#othersSizes.set(key, Math.max(size, this.#othersSizes.get(key) ?? 0));
  }

  /**
   * Returns the size of the largest checkpoint that this member should sign now, or 0 if there is none. The member may
   * have signed that checkpoint already.
   */
  takeDueSize(log: LogSizes, signedSize: number): number {
    const end = log.sizeAt(log.height);
    const isTipDue = this.#burstEnd === undefined || this.#isTipWanted;
    this.#isTipWanted = false;
    if (isTipDue) return end;
    const stride = log.height < BURST_STRIDE ? 0 : log.sizeAt(log.height - (log.height % BURST_STRIDE));
    const endsBlock = (size: number): boolean => log.sizeAt(log.heightOf(size - 1)) === size;
    const joined = [...this.#othersSizes.values()].filter(
      (size) => size > Math.max(stride, signedSize) && size <= end && endsBlock(size),
    );
    return Math.max(stride, ...joined);
  }

  stop(): void {
    this.#burstEnd?.cancel();
    this.#burstEnd = undefined;
  }
}
