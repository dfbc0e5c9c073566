import type { Clock, Timer } from '../../../base/common/clock.js';

const WINDOW_MS = 2_000;
/**
 * Minimum number of blocks per WINDOW_MS that counts as catching up. Catching up pauses this node's mining, so causing
 * it must be expensive. With a lower threshold, mining the required blocks would cost a peer no more work than this
 * node loses during the pause.
 */
const MIN_BLOCKS_PER_WINDOW = 64;

/**
 * Tracks whether blocks are arriving so fast that mining and announcing should pause until the rest has arrived. It
 * counts only received blocks that advance the tip, and never headers or a peer's claimed tip. Otherwise a peer could
 * halt this node by advertising a better branch and delivering it slowly or not at all.
 */
export class CatchingUp {
  #isCatchingUp = false;
  #blocks = 0;
  #timer: Timer | undefined;

  /** @param changed called whenever `isCatchingUp` changes. */
  constructor(
    private readonly clock: Clock,
    private readonly changed: (isCatchingUp: boolean) => void,
  ) {}

  get isCatchingUp(): boolean {
    return this.#isCatchingUp;
  }

  /** Records that `count` blocks are about to join the active chain. */
  connecting(count: number): void {
    this.#blocks += count;
    this.#timer ??= this.clock.after(WINDOW_MS, () => this.#windowOver());
    if (this.#blocks >= MIN_BLOCKS_PER_WINDOW) this.#set(true);
  }

  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#blocks = 0;
    this.#set(false);
  }

  #windowOver(): void {
    this.#timer = undefined;
    if (this.#blocks < MIN_BLOCKS_PER_WINDOW) return this.end();
    this.#blocks = 0;
    this.#timer = this.clock.after(WINDOW_MS, () => this.#windowOver());
  }

  #set(isCatchingUp: boolean): void {
    if (isCatchingUp === this.#isCatchingUp) return;
    this.#isCatchingUp = isCatchingUp;
    this.changed(isCatchingUp);
  }
}
