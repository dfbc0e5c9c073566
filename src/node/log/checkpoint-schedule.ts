import type { Clock, Timer } from '../common/clock.js';

/** Blocks that become final at shorter intervals are a burst. */
export const BURST_GAP_MS = 100;
/** During a burst, members sign the blocks whose height is a multiple of this. */
export const BURST_STRIDE = 16;

/** The sizes of the log after each block. */
export interface LogSizes {
  readonly height: number;
  sizeAt(height: number): number;
  heightOf(index: number): number;
}

/**
 * Chooses the checkpoints that a member signs. A proof needs a quorum on the same checkpoint, so members sign every
 * final block. That takes a fifth of a round's CPU time, so during a burst they sign only a few blocks, the last one, and
 * those that a caller waits for.
 */
export class CheckpointSchedule {
  #lastFinalMs = -Infinity;
  /** Pending during a burst. */
  #burstEnd: Timer | undefined;
  #isTipWanted = false;
  /** The largest checkpoint of each other key. */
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

  /** A caller of this node waits for a proof. */
  hurry(): void {
    this.#isTipWanted = true;
    this.onDue();
  }

  /** A caller of that member may wait for a proof, which needs this member's signature too. */
  noteSignature(key: string, size: number): void {
    this.#othersSizes.set(key, Math.max(size, this.#othersSizes.get(key) ?? 0));
  }

  /** The size of the largest checkpoint that is due; 0 if there is none. It may be signed already. */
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
