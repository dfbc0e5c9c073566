import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';

/** Blocks that become final within this time of the last signature form a burst, which ends when the time is up. */
export const SIGNING_INTERVAL_MS = 500;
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
 * final in a rapid burst, members therefore sign only for every BURST_STRIDE-th block, once per SIGNING_INTERVAL_MS,
 * and for blocks that a caller waits for.
 */
export class CheckpointSchedule {
  #lastFinalMs = -Infinity;
  /** When the log's last block was last chosen for signing. */
  #signedMs = -Infinity;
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
    this.#lastFinalMs = this.clock.monotonicMs();
    const waitMs = this.#signedMs + SIGNING_INTERVAL_MS - this.#lastFinalMs;
    if (waitMs <= 0) return this.stop();
    this.#burstEnd ??= this.clock.after(waitMs, () => {
      this.#burstEnd = undefined;
      this.onDue();
    });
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
   * Reports whether the log should be extended to the final block now. During a burst it is extended only when there is
   * something to sign or to store, which saves a commit per block.
   */
  isAppendDue(log: LogSizes, finalHeight: number): boolean {
    if (this.#isTipDue || log.height < lastStrideUpTo(finalHeight)) return true;
    return Math.max(...this.#othersSizes.values()) > log.sizeAt(log.height);
  }

  /**
   * Returns the size of the largest checkpoint that this member should sign now, or 0 if there is none. The member may
   * have signed that checkpoint already.
   */
  takeDueSize(log: LogSizes, finalHeight: number, signedSize: number): number {
    const end = log.sizeAt(log.height);
    const size = this.#isTipDue ? end : this.#dueInBurst(log, end, signedSize);
    this.#isTipWanted = false;
    if (size > signedSize && size === end && log.height === finalHeight) {
      this.#signedMs = this.clock.monotonicMs();
      this.stop();
    }
    return size;
  }

  stop(): void {
    this.#burstEnd?.cancel();
    this.#burstEnd = undefined;
  }

  #dueInBurst(log: LogSizes, end: number, signedSize: number): number {
    const stride = log.height < BURST_STRIDE ? 0 : log.sizeAt(lastStrideUpTo(log.height));
    const endsBlock = (size: number): boolean => log.sizeAt(log.heightOf(size - 1)) === size;
    const joined = [...this.#othersSizes.values()].filter(
      (size) => size > Math.max(stride, signedSize) && size <= end && endsBlock(size),
    );
    return Math.max(stride, ...joined);
  }

  get #isTipDue(): boolean {
    return this.#burstEnd === undefined || this.#isTipWanted;
  }
}

function lastStrideUpTo(height: number): number {
  return height - (height % BURST_STRIDE);
}
