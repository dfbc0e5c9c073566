import type { BlockNode } from '../../../consensus/block-tree.js';
import type { MemberDeps } from '../member-deps.js';

type FinalityWaitDeps = Pick<MemberDeps, 'chain' | 'clock' | 'events' | 'mempool'>;

/** Measures how long entries and blocks wait to become final. */
export class FinalityWait {
  /** Monotonic: when a block last became final, or when the node started. */
  #progressMs: number;

  constructor(private readonly deps: FinalityWaitDeps) {
    this.#progressMs = deps.clock.monotonicMs();
    deps.events.on('final', () => {
      this.#progressMs = deps.clock.monotonicMs();
    });
  }

  /** Returns the age of the block after `final`, or 0 if there is none. */
  ofBlockMs(final: BlockNode): number {
    const { chain, clock } = this.deps;
    const oldest = chain.nodeAt(final.height + 1);
    const receivedMs = oldest && chain.receivedMs(oldest);
    return receivedMs === undefined ? 0 : Math.max(0, clock.nowMs() - receivedMs);
  }

  /** Returns how long something has waited while nothing became final. A backlog that moves does not count. */
  withoutProgressMs(final: BlockNode): number {
    const { clock, mempool } = this.deps;
    const nowMs = clock.monotonicMs();
    const entryMs = mempool.size === 0 ? 0 : nowMs - mempool.pendingSinceMs;
    return Math.min(nowMs - this.#progressMs, Math.max(entryMs, this.ofBlockMs(final)));
  }
}
