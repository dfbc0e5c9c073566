import type { BlockNode } from '../../../../consensus/block-tree.js';
import { every, type Timer } from '../../../../node/base/common/time/clock.js';
import type { MemberDeps } from '../member-deps.js';

const POLL_MS = 1_000;

type FinalityWaitDeps = Pick<MemberDeps, 'chain' | 'clock' | 'events' | 'mempool'>;

/** Measures how long entries and blocks wait to become final. */
export class FinalityWait {
  /** Monotonic: when a block last became final, or when the node started. */
  #progressMs: number;
  /**
   * Monotonic: the start of the current uninterrupted wait, or Infinity. The ages of entries and blocks alone would
   * hide a stall, because they start again whenever one uncertified block replaces another.
   */
  #waitingSinceMs = Infinity;
  #timer: Timer | undefined;

  constructor(private readonly deps: FinalityWaitDeps) {
    this.#progressMs = deps.clock.monotonicMs();
    deps.events.on('final', () => {
      this.#progressMs = deps.clock.monotonicMs();
    });
  }

  start(finalBlock: () => BlockNode): void {
    // During a reorganisation, entries are briefly in neither the chain nor the mempool. An event listener would then
    // see nothing waiting and restart the wait, so this polls instead.
    this.#timer = every(this.deps.clock, POLL_MS, () => (this.#waitingSinceMs = this.#startOfWaitMs(finalBlock())));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Returns the age of the block after `final`, or 0 if there is none. */
  ofBlockMs(final: BlockNode): number {
    const { chain, clock } = this.deps;
    const oldest = chain.nodeAt(final.height + 1);
    const receivedMs = oldest && chain.blocks.receivedMs(oldest);
    return receivedMs === undefined ? 0 : Math.max(0, clock.nowMs() - receivedMs);
  }

  /** Returns how long something has waited while nothing became final. A queue that moves does not count. */
  withoutProgressMs(final: BlockNode): number {
    const nowMs = this.deps.clock.monotonicMs();
    return Math.min(nowMs - this.#progressMs, Math.max(nowMs - this.#startOfWaitMs(final), this.ofBlockMs(final)));
  }

  #startOfWaitMs(final: BlockNode): number {
    const { chain, clock, mempool } = this.deps;
    if (mempool.size === 0 && !mempool.isReturning && chain.tip.height <= final.height) return Infinity;
    return Math.min(this.#waitingSinceMs, mempool.pendingSinceMs, clock.monotonicMs());
  }
}
